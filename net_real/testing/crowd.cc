#include "net_real/testing/crowd.h"

#include <utility>

#include "asio/post.hpp"
#include "core/client/client.h"
#include "net_real/node.h"

namespace bramah::net_real {

class Crowd::Member : public Node {
 public:
  Member(asio::io_context& io, client::ClientConfig config, Encryption encryption, Tally* tally, bool reading)
      : Node(io), io_(io), config_(std::move(config)), core_(&config_), tally_(tally), reading_(reading) {
    Encrypt(std::move(encryption));
  }

  void Begin() {
    Feed(Boot{nullptr, EntropySeed(), {}, {EntropySeed(), EntropySeed()}});
    v1::Command open;
    open.set_kind(v1::OPEN_SESSION);
    Feed(Call{CallId(1), &open});
  }

  // Of the master that has granted its lease; 0 if it has none.
  uint64_t term() const { return core_.view().state == client::SessionState::kActive ? granted_in_.value() & kTermMask : 0; }

 private:
  static constexpr uint64_t kTermMask = (uint64_t{1} << 48) - 1;

  void OnReply(CallId call, const v1::Outcome& outcome) override {
    if (!reading_ || outcome.code() != v1::OK) return;
    asio::post(io_, [this, call] {
      v1::Command read;
      read.set_kind(v1::GET_STAT_AT);
      read.set_path("/");
      Feed(Call{call.Next(), &read});
    });
  }

  void Step(Time now, const Input& input, Effects& out) override {
    const auto* deliver = std::get_if<Deliver>(&input);
    const auto* why = deliver == nullptr ? nullptr : deliver->message.As<v1::Farewell>();
    if (why != nullptr) ++tally_->reasons[why->reason()];
    core_.Step(now, input, out);
    const auto* kept = deliver == nullptr ? nullptr : deliver->message.As<v1::KeepAliveReply>();
    if (kept != nullptr && kept->code() == v1::OK) granted_in_ = Epoch(kept->epoch());
  }

  void OnEvent(const CoreEvent& event) override {
    if (event.kind == CoreEvent::kSessionOpened) ++tally_->served;
    if (event.kind == CoreEvent::kMasterFailedOver) ++tally_->moved;
    if (event.kind != CoreEvent::kSessionEnded) return;
    --tally_->served;
    ++tally_->lost;
  }

  asio::io_context& io_;
  const client::ClientConfig config_;
  client::Client core_;
  Tally* tally_;
  const bool reading_;
  Epoch granted_in_;
};

Crowd::Crowd(asio::io_context& io, std::vector<std::string> endpoints, std::shared_ptr<TlsDirectory> tls)
    : io_(io), endpoints_(std::move(endpoints)), tls_(std::move(tls)), handshakes_(io, Handshakes::Where::kHere) {}
Crowd::~Crowd() = default;

std::pair<uint64_t, size_t> Crowd::CountSafe() const {
  std::pair<uint64_t, size_t> safe;
  for (const auto& member : members_) {
    if (member->term() > safe.first) safe = {member->term(), 0};
    if (member->term() != 0 && member->term() == safe.first) ++safe.second;
  }
  return safe;
}

void Crowd::Come(size_t count, const std::string& principal, bool reading) {
  for (size_t i = 0; i < count; ++i) {
    client::ClientConfig config;
    config.principal = tls_ == nullptr ? principal : tls_->current().self.principal;
    config.endpoints = endpoints_;
    config.cache = false;
    config.idle_end = 0;
    Encryption encryption = tls_ == nullptr ? Encryption() : EncryptionOf(tls_, &handshakes_);
    members_.push_back(std::make_unique<Member>(io_, std::move(config), std::move(encryption), &tally_, reading));
    members_.back()->Begin();
  }
}

}  // namespace bramah::net_real
