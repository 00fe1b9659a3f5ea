#include "net_real/transport/links.h"

#include <algorithm>
#include <utility>

#include "asio/post.hpp"

namespace bramah::net_real {

Links::Links(asio::io_context& io, const Limits& limits, LinksOwner* owner) : io_(io), owner_(owner), look_timer_(io) {
  share_->limits = limits;
}

void Links::Dial(ConnId conn, std::string_view endpoint, const v1::Hello& hello) {
  auto connection = Make(conn);
  links_[conn] = {.connection = connection, .dialled = true};
  connection->Dial(endpoint, hello);
}

void Links::Accept(asio::ip::tcp::socket socket, const v1::Hello& hello, std::shared_ptr<void> place, Security security) {
  const ConnId conn(std::exchange(next_accepted_, next_accepted_ + 2));
  auto connection = Make(conn);
  links_[conn] = {.connection = connection};
  connection->Adopt(std::move(socket), hello, std::move(place), std::move(security));
  if (!std::exchange(looks_, true)) LookAround();
}

// ----------------------------------------------------------------------------------------------------------------- sending

void Links::Queue(ConnId conn, std::string_view frame) {
  const auto link = links_.find(conn);
  if (link == links_.end()) return;
  link->second.connection->Queue(frame);
  if (!std::exchange(link->second.dirty, true)) dirty_.push_back(conn);
  if (share_->unread <= share_->limits.unread_in_all || std::exchange(too_much_unread_, true)) return;
  asio::post(io_, [this, alive = std::weak_ptr<char>(alive_)] {
    if (!alive.expired()) DismissLargest();
  });
}

// A master that steps down answers all its clients at once.
void Links::FlushAll() {
  constexpr size_t kFlushedAtOnce = 256;
  for (const ConnId conn : dirty_) {
    const auto link = links_.find(conn);
    if (link == links_.end()) continue;
    link->second.dirty = false;
    dirty_.size() <= kFlushedAtOnce ? link->second.connection->Flush() : link->second.connection->FlushInTurn();
  }
  dirty_.clear();
}

// ---------------------------------------------------------------------------------------------------------- coming, going

void Links::OnUp(ConnId conn, const v1::Hello& hello) {
  const auto link = links_.find(conn);
  if (!link->second.dialled) {
    if (const std::optional<v1::Farewell> why = owner_->OnGuest(conn, hello)) {
      Remove(link)->Close(*why);
      return;
    }
  }
  link->second.up = true;
  link->second.client = hello.role() == v1::Hello::CLIENT;
  owner_->OnUp(conn, hello);
}

void Links::OnDown(ConnId conn, CloseReason why) {
  const auto link = links_.find(conn);
  if (link == links_.end()) return;
  const bool known = link->second.dialled || link->second.up;
  Remove(link);
  if (why == CloseReason::kMalformed) ++counters_.malformed;
  if (why == CloseReason::kStalled && known) ++counters_.overflowed;
  if (known) owner_->OnDown(conn, why);
}

std::shared_ptr<Connection> Links::Remove(Map::iterator link) {
  const ConnId conn = link->first;
  const Link gone = std::move(link->second);
  links_.erase(link);
  if (gone.up && !gone.dialled) owner_->OnLeft(conn);
  return gone.connection;
}

void Links::Close(ConnId conn) {
  const auto link = links_.find(conn);
  if (link != links_.end()) Remove(link)->Close();
}

void Links::CloseAll() {
  for (auto& [conn, link] : links_) link.connection->Close();
  links_.clear();
  look_timer_.cancel();
}

// ------------------------------------------------------------------------------------------------------------------ limits

void Links::Dismiss(ConnId conn, const std::string& reason) { Dismiss(conn, v1::LIMIT_REACHED, reason); }

void Links::Dismiss(ConnId conn, v1::Code code, const std::string& reason) {
  const auto link = links_.find(conn);
  if (link == links_.end()) return;
  Remove(link)->Close(Refusal(code, reason));
  owner_->OnDown(conn, CloseReason::kStalled);
}

const TlsIdentity* Links::PeerOf(ConnId conn) const {
  const auto link = links_.find(conn);
  return link == links_.end() ? nullptr : link->second.connection->peer();
}

// Before it is up, a link may still be about to be encrypted.
void Links::DismissIf(const Judge& judge) {
  std::vector<std::pair<ConnId, std::string>> gone;
  for (const auto& [conn, link] : links_) {
    std::string reason = link.up ? judge(link.connection->peer(), link.dialled) : "";
    if (!reason.empty()) gone.emplace_back(conn, std::move(reason));
  }
  for (const auto& [conn, reason] : gone) {
    const auto link = links_.find(conn);
    if (link == links_.end()) continue;  // since another one went
    if (!link->second.dialled) {
      Dismiss(conn, v1::CERTIFICATE_REFUSED, reason);
      continue;
    }
    Remove(link)->Close();
    owner_->OnDown(conn, CloseReason::kPeerClosed);
  }
}

void Links::LookAround() {
  const Time now = Now();
  std::vector<ConnId> silent;
  std::vector<ConnId> unfinished;
  for (const auto& [conn, link] : links_) {
    if (link.dialled || !link.up) continue;
    const Connection::Quiet quiet = link.connection->Look(now);
    if (quiet.unfinished > share_->limits.unfinished) {
      unfinished.push_back(conn);
    } else if (link.client && quiet.silent > share_->limits.silence) {
      silent.push_back(conn);
    }
  }
  counters_.silent += silent.size();
  counters_.unfinished += unfinished.size();
  for (const ConnId conn : silent) Dismiss(conn, "this client has sent nothing for several minutes; connect again");
  for (const ConnId conn : unfinished) Dismiss(conn, "a message was still incomplete after 30 seconds; connect again");
  look_timer_.expires_at(ToTimePoint(now + share_->limits.look));
  look_timer_.async_wait([this, alive = std::weak_ptr<char>(alive_)](std::error_code error) {
    if (!error && !alive.expired()) LookAround();
  });
}

void Links::DismissLargest() {
  too_much_unread_ = false;
  while (share_->unread > share_->limits.unread_in_all) {
    const auto rank = [](const Map::value_type& link) { return std::pair(link.second.client, link.second.connection->unread()); };
    const auto largest = std::max_element(links_.begin(), links_.end(),
                                          [&rank](const auto& a, const auto& b) { return rank(a) < rank(b); });
    if (largest == links_.end() || !largest->second.client) return;
    ++counters_.overflowed;
    Dismiss(largest->first,
            "the send buffers are full, and this client has the most unread data; read them, or send fewer requests at a time");
  }
}

}  // namespace bramah::net_real
