#include "core/replica/peers/peers.h"

#include <algorithm>
#include <utility>

#include "core/replica/peers/divergence.h"
#include "core/replica/peers/greeting.h"

namespace bramah::replica {

void Peers::Dial(Time now, const v1::Configuration& configuration, uint64_t version, const Site& site, const v1::Hello& hello,
                 Duration retry, Effects& out) {
  if (complete_ && version == dialled_) return;
  dialled_ = version;
  complete_ = true;
  Time next = kNever;
  // Returns null if the member is being dialled, or its pause is not over.
  const auto take_turn = [&](ReplicaId id, bool at_once) -> Peer* {
    Peer& peer = peers_[id];
    if (peer.conn) return nullptr;
    if (peer.dial_at > now && !at_once) {
      next = std::min(next, peer.dial_at);
      complete_ = false;
      return nullptr;
    }
    peer.conn = ConnId(next_conn_);
    next_conn_ += 2;
    return &peer;
  };
  if (!site.sought().empty()) {
    Peer* const own = take_turn(ReplicaId(hello.member()), /*at_once=*/site.sought() != queried_);
    if (own != nullptr) Query(now, *own, site, hello, retry, out);
  }
  for (const v1::Member& member : configuration.members()) {
    if (member.id() == hello.member() || ConnOf(ReplicaId(member.id()))) continue;
    const std::string endpoint = site.EndpointOf(configuration, member);
    Peer* const peer = endpoint.empty() ? nullptr : take_turn(ReplicaId(member.id()), /*at_once=*/false);
    if (peer == nullptr) continue;
    peer->dial_at = now + retry;
    v1::Hello& said = out.Connect(peer->conn, endpoint);
    said = hello;
    said.set_dialled(member.id());
  }
  if (next != kNever && next != armed_at_) out.Arm(TimerId::kConnect, next);
  armed_at_ = next;
}

// The greeting names no member, so an original that answers there takes this replica for a client.
void Peers::Query(Time now, Peer& own, const Site& site, const v1::Hello& hello, Duration retry, Effects& out) {
  const Duration longest_pause = site.placed() ? 30 * kSecond : kSecond;
  query_pause_ = site.sought() == queried_ ? std::min(2 * query_pause_, longest_pause) : retry;
  queried_ = site.sought();
  own.dial_at = now + query_pause_;
  v1::Hello& said = out.Connect(own.conn, queried_);
  said.set_version(hello.version());
  said.set_cell(hello.cell());
  said.set_role(v1::Hello::ASKER);
}

ReplicaId Peers::MemberOf(ConnId conn) const {
  for (const auto& [id, peer] : peers_) {
    if (peer.conn == conn) return id;
  }
  return ReplicaId();
}

void Peers::Up(ConnId conn, const v1::Hello& theirs) {
  const ReplicaId id = MemberOf(conn);
  if (!id) return;
  Greeted(id, theirs);
  Peer& peer = peers_[id];
  peer.up = true;
  peer.hello = theirs;
  peer.answers_of = 0;
}

bool Peers::IsUp(ConnId conn) const {
  return std::any_of(peers_.begin(), peers_.end(),
                     [conn](const auto& entry) { return entry.second.conn == conn && entry.second.up; });
}

void Peers::TellAll(const v1::StateDigest& message, Effects& out) const {
  for (const auto& [id, peer] : peers_) {
    if (peer.up) out.Send<v1::StateDigest>(peer.conn) = WithReminder(peer, message);
  }
}

void Peers::Remind(ReplicaId member, const v1::StateDigest& message, Effects& out, LogIndex conflict) const {
  if (HelloOf(member) == nullptr) return;
  const Peer& peer = *peers_.Find(member);
  v1::StateDigest reminder = WithReminder(peer, message);
  if (conflict && peer.agreed >= conflict && peer.held_on == peer.hello.disk_low()) {
    reminder.set_you_held(peer.agreed.value());
    reminder.set_your_fingerprint(peer.agreed_fingerprint);
  }
  if (reminder.you_held() != 0) out.Send<v1::StateDigest>(peer.conn) = reminder;
}

v1::StateDigest Peers::WithReminder(const Peer& peer, v1::StateDigest message) {
  if (peer.held_on != peer.hello.disk_low()) return message;
  const bool restarted = peer.held_in != peer.hello.boot();
  message.set_you_held((restarted ? peer.held : peer.held_earlier).value());
  message.set_your_fingerprint(restarted ? peer.held_fingerprint : peer.earlier_fingerprint);
  return message;
}

ReplicaId Peers::Down(Time now, ConnId conn, Duration retry) {
  const ReplicaId id = MemberOf(conn);
  if (!id) return id;
  Peer& peer = peers_[id];
  complete_ = false;
  peer.conn = ConnId();
  // One that had been of use is dialled again at once, if that was not done just before.
  if (std::exchange(peer.up, false)) return id;
  peer.dial_at = std::max(peer.dial_at, now + retry);
  return id;
}

void Peers::Greeted(ReplicaId member, const v1::Hello& theirs) {
  Peer& peer = peers_[member];
  peer.features = theirs.features();
  known_in_ = 0;
}

void Peers::IsOf(ReplicaId member, uint64_t cell_id) {
  Peer* const peer = peers_.Find(member);
  if (peer == nullptr || peer->answers_of == cell_id) return;
  peer->answers_of = cell_id;
  disks_known_in_ = 0;
}

void Peers::Held(ReplicaId member, uint64_t boot, uint64_t disk_low, LogIndex index, uint64_t fingerprint) {
  Peer& peer = peers_[member];
  if (index <= peer.held) return;  // of an earlier life, and late
  if (boot != peer.held_in) {
    peer.held_earlier = disk_low == peer.held_on ? peer.held : LogIndex();
    peer.earlier_fingerprint = peer.held_fingerprint;
  }
  if (disk_low != peer.held_on) peer.agreed = LogIndex();
  peer.held = index;
  peer.held_fingerprint = fingerprint;
  peer.held_in = boot;
  peer.held_on = disk_low;
}

void Peers::KeepIfAgreed(ReplicaId member, const raft::Log& log) {
  Peer& peer = peers_[member];
  if (peer.held_fingerprint == 0 || FingerprintAt(log, peer.held) != peer.held_fingerprint) return;
  peer.agreed = peer.held;
  peer.agreed_fingerprint = peer.held_fingerprint;
}

bool Peers::KnowsOnlyDisk(ReplicaId member, uint64_t disk_low) const {
  const Peer* const peer = peers_.Find(member);
  if (peer == nullptr) return true;
  return (!peer->held || peer->held_on == disk_low) && (peer->hello.boot() == 0 || peer->hello.disk_low() == disk_low);
}

void Peers::CloseAll(Effects& out) {
  for (auto& [id, peer] : peers_) {
    if (peer.conn) out.Close(std::exchange(peer.conn, ConnId()), CloseReason::kShutdown);
    peer.up = false;
  }
}

LogIndex Peers::HeldBefore(ReplicaId member, uint64_t boot) const {
  const Peer* const peer = peers_.Find(member);
  return peer == nullptr || peer->held_in == boot ? LogIndex() : peer->held;
}

bool Peers::Doubted(ReplicaId member, uint64_t boot) { return std::exchange(peers_[member].doubted, boot) == boot; }

std::optional<v1::Configuration> Peers::WithDisks(const v1::Configuration& configuration, uint64_t version,
                                                  const v1::Hello& hello) {
  if (disks_known_in_ == version) return std::nullopt;
  disks_known_in_ = version;
  std::optional<v1::Configuration> more;
  for (int i = 0; i < configuration.members_size(); ++i) {
    const v1::Member& member = configuration.members(i);
    if (member.disk_high() != 0 || member.disk_low() != 0) continue;
    const Peer* const peer = peers_.Find(ReplicaId(member.id()));
    const bool self = member.id() == hello.member();
    const bool known = peer != nullptr && peer->answers_of != 0 && peer->answers_of == hello.cell_id();
    if (!self && (!known || (peer->hello.disk_high() == 0 && peer->hello.disk_low() == 0))) continue;
    if (!more.has_value()) more = configuration;
    more->mutable_members(i)->set_disk_high(self ? hello.disk_high() : peer->hello.disk_high());
    more->mutable_members(i)->set_disk_low(self ? hello.disk_low() : peer->hello.disk_low());
  }
  return more;
}

uint64_t Peers::KnownToAll(const v1::Configuration& configuration, uint64_t version, ReplicaId self) {
  if (known_in_ == version) return known_to_all_;
  known_in_ = version;
  known_to_all_ = ~uint64_t{0};
  for (const v1::Member& member : configuration.members()) {
    const ReplicaId id(member.id());
    // A learner or a late founder that was never heard holds nothing back: it is rejected later if it lacks a feature.
    const bool takes_part = member.seat() != v1::SEAT_LEARNER && (member.disk_high() != 0 || member.disk_low() != 0);
    if (id != self && (takes_part || FeaturesOf(id) != 0)) known_to_all_ &= FeaturesOf(id);
  }
  return known_to_all_;
}

uint64_t Peers::FeaturesOf(ReplicaId member) const {
  const Peer* const peer = peers_.Find(member);
  return peer == nullptr ? 0 : peer->features;
}

const v1::Hello* Peers::HelloOf(ReplicaId member) const {
  const Peer* const peer = peers_.Find(member);
  return peer != nullptr && peer->up ? &peer->hello : nullptr;
}

uint64_t Peers::BootOf(ReplicaId member) const {
  const Peer* const peer = peers_.Find(member);
  return peer == nullptr ? 0 : peer->hello.boot();
}

ConnId Peers::ConnOf(ReplicaId member) const {
  const Peer* const peer = peers_.Find(member);
  return peer == nullptr ? ConnId() : peer->conn;
}

std::vector<ReplicaId> Peers::OfOtherCells(uint64_t cell_id) const {
  std::vector<ReplicaId> others;
  for (const auto& [id, peer] : peers_) {
    if (peer.up && AreDifferent(cell_id, peer.hello.cell_id())) others.push_back(id);
  }
  return others;
}

std::vector<ReplicaId> Peers::Dialled() const {
  std::vector<ReplicaId> others;
  for (const auto& [id, peer] : peers_) {
    if (peer.conn) others.push_back(id);
  }
  return others;
}

std::vector<ReplicaId> Peers::Lacking(uint64_t features) const {
  std::vector<ReplicaId> lacking;
  for (const auto& [id, peer] : peers_) {
    if (peer.up && (features & ~peer.hello.features()) != 0) lacking.push_back(id);
  }
  return lacking;
}

bool Peers::Refused(ReplicaId member) {
  Peer* const peer = peers_.Find(member);
  if (peer == nullptr || std::exchange(peer->refused, true)) return false;
  any_refused_ = true;
  return true;
}

void Peers::Fits(ReplicaId member) {
  if (!any_refused_) return;
  peers_[member].refused = false;
  any_refused_ = std::any_of(peers_.begin(), peers_.end(), [](const auto& entry) { return entry.second.refused; });
}

}  // namespace bramah::replica
