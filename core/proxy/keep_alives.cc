// What a proxy does with KeepAlives: it relays them until the master parks the session, and then answers them itself [L11].
#include <algorithm>

#include "core/api/path.h"
#include "core/base/check.h"
#include "core/client/session/lease.h"
#include "core/proxy/proxy.h"

namespace bramah::proxy {

// As at the master, a repeated nonce keeps its first receipt and is answered at once.
void Proxy::OnKeepAlive(ConnId conn, Client& client, const v1::KeepAlive& keep_alive, Effects& out) {
  if (keep_alive.nonce() == 0 || keep_alive.nonce() < client.keep_alive.nonce()) return;
  const bool repeated = keep_alive.nonce() == client.keep_alive.nonce();
  if (!repeated) client.received = now_;
  client.keep_alive = keep_alive;
  client.keep_alive.DiscardUnknownFields();
  client.stage = repeated ? Client::Stage::kRepeated : Client::Stage::kHeld;
  Attend(conn, client, out);
}

// The hold is passed on as the master says: the proxy's own may overlap it, if the nonce came by another way before.
void Proxy::OnKeepAliveReply(ConnId conn, Client& client, const v1::KeepAliveReply& reply, Effects& out) {
  v1::KeepAliveReply& passed = out.Send<v1::KeepAliveReply>(conn) = reply;
  passed.clear_located();
  passed.clear_parking();
  if (reply.code() == v1::OK) *passed.mutable_located()->mutable_members() = uplink_.members();
  const bool latest = reply.nonce() == client.keep_alive.nonce();
  if (latest) client.stage = Client::Stage::kAnswered;
  client.session = SessionId(reply.code() == v1::OK ? reply.session() : 0);
  if (reply.lease_ns() > 0) NoteLease(conn, client, reply.lease_ns());
  if (reply.parking() != 0 && client::IsGrant(reply.hold_ns(), reply.lease_ns(), 0)) {
    const Time granted_at = latest ? std::min(now_, client.received + reply.hold_ns()) : now_;
    client.parking = {reply.parking(), SessionId(reply.session()), granted_at + reply.lease_ns()};
  }
  Attend(conn, client, out);
}

// The master answers the KeepAlive that was held here with its news.
void Proxy::OnRecall(ConnId conn, Client& client, uint64_t parking, Effects& out) {
  if (parking != client.parking.number) return;
  client.parking = Parking();
  SOMETIMES(out.probes(), kSessionRecalled, client.stage == Client::Stage::kHeld);
  Attend(conn, client, out);
}

void Proxy::Attend(ConnId conn, Client& client, Effects& out) {
  if (!uplink_.conn()) return AwaitMaster(conn, client, out);
  if (!client.open && !uplink_.HasRoom()) return Enqueue(conn, client, out);
  Parking& parking = client.parking;
  if (client.stage == Client::Stage::kHeld || client.stage == Client::Stage::kRepeated) {
    const bool parked = parking.number != 0 && SessionId(client.keep_alive.session()) == parking.session &&
                        Epoch(client.keep_alive.epoch()) == uplink_.epoch();
    // The park lease itself may be a twelfth old, so a holder waits only for another twelfth [D-120].
    const Time early = parked && client.keep_alive.holds() ? client.received + (parking.promised - client.received) / 12 : kNever;
    const Time answer_at = std::min(early, parking.promised - uplink_.margin());
    if (!parked || !HasParkLease()) {
      v1::KeepAlive& relayed = *ToMaster(conn, client, out).mutable_keep_alive() = client.keep_alive;
      relayed.set_park(HasParkLease());
      relayed.clear_members_version();
      client.stage = Client::Stage::kRelayed;
    } else if (client.stage == Client::Stage::kRepeated || now_ >= answer_at) {
      Absorb(conn, client, out);
    } else {
      return Schedule(conn, client, answer_at);
    }
  }
  const Time lapses_at = overload_.Postponed(parking.promised, std::min(client.lease, kLeaseLongest));
  if (parking.number != 0 && now_ > lapses_at) {
    ToMaster(conn, client, out).set_lapsed(std::exchange(parking, Parking()).number);
    out.probes().Reach(PROBE(kParkingLapsed));
  }
  Schedule(conn, client, parking.number == 0 ? kNever : lapses_at + 1);
}

// Thousands of clients that ask again, or reconnect, would leave the proxy no time for its queue. Those in a hurry go first and get
// no notice. The notices end early enough for the others to try another way before the master gives up on them [D-122].
void Proxy::Enqueue(ConnId conn, Client& client, Effects& out) {
  const bool holds = client.keep_alive.holds();
  unopened_.erase({client.rank, conn});
  client.rank = std::min(client.lease, kLeaseLongest) / (holds ? kRenewalsOfHolder : 1);
  unopened_.insert({client.rank, conn});
  const bool hurries = holds || client.hello.lease_ns() != 0 || now_ - config_->overload.credit_max * 2 / 3 > queued_since_;
  if (hurries || unopened_.size() < config_->openings_max) return Schedule(conn, client, kNever);
  const Duration period = 2 * config_->cell.stall;
  v1::KeepAliveReply& notice = out.Send<v1::KeepAliveReply>(conn);
  notice.set_code(v1::UNAVAILABLE);
  notice.set_session(client.keep_alive.session());
  notice.set_ping_period_ns(2 * period);
  out.probes().Reach(PROBE(kKeepAliveQueued));
  Schedule(conn, client, now_ + period);
}

void Proxy::Absorb(ConnId conn, Client& client, Effects& out) {
  BRAMAH_CHECK(client.parking.number != 0 && HasParkLease());
  const Time end = uplink_.park_end();
  v1::KeepAliveReply& reply = out.Send<v1::KeepAliveReply>(conn);
  reply.set_session(client.keep_alive.session());
  reply.set_epoch(client.keep_alive.epoch());
  reply.set_nonce(client.keep_alive.nonce());
  reply.set_hold_ns(now_ - client.received);
  reply.set_lease_ns(end - now_);
  reply.set_rho_ppm(uplink_.rho_ppm());
  *reply.mutable_located()->mutable_members() = uplink_.members();
  client.stage = Client::Stage::kAnswered;
  client.parking.promised = std::max(client.parking.promised, end);
  CoreEvent& event = out.Event(CoreEvent::kProxyLease);
  event.session = client.parking.session;
  event.time = end;
  out.probes().Reach(PROBE(kKeepAliveAbsorbed));
}

void Proxy::NoteLease(ConnId conn, Client& client, Duration lease) {
  leases_.erase({std::exchange(client.lease, lease), conn});
  if (lease != kNever) leases_.insert({lease, conn});
  uplink_.SetShortestLease(leases_.empty() ? kNever : leases_.begin()->first);
}

void Proxy::Schedule(ConnId conn, Client& client, Time due) {
  if (due == client.due) return;
  due_.erase({std::exchange(client.due, due), conn});
  if (due != kNever) due_.insert({due, conn});
}

}  // namespace bramah::proxy
