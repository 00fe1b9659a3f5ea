#include "net_real/client.h"

#include <algorithm>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include "asio/executor_work_guard.hpp"
#include "asio/post.hpp"
#include "net_real/node.h"

namespace bramah::net_real {
namespace {

client::ClientConfig ConfigOf(const ClientOptions& options) {
  client::ClientConfig config;
  config.cell = options.cell;
  config.principal = options.tls == nullptr ? options.principal : options.tls->current().self.principal;
  config.endpoints = options.endpoints;
  config.proxies = options.proxies;
  config.tls = options.tls != nullptr;
  config.cache = options.cache;
  config.cache_ready = options.cache_ready;
  config.cache_handles = options.cache_handles;
  config.cache_locks = options.cache_locks;
  config.idle_end = options.idle_end;
  if (options.lease != 0) client::FitTimersToLease(options.lease, config);
  return config;
}

}  // namespace

class RealClient::Host : public Node, public std::enable_shared_from_this<Host> {
 public:
  Host(asio::io_context& io, ClientOptions options)
      : Node(io),
        loop_(io),
        options_(std::move(options)),
        handshakes_(io, Handshakes::Where::kHere),
        config_(ConfigOf(options_)),
        core_(&config_) {
    if (options_.tls != nullptr) Encrypt(EncryptionOf(options_.tls, &handshakes_));
  }

  // One that begins as soon as the loop runs.
  static std::shared_ptr<Host> Make(asio::io_context& io, ClientOptions options) {
    const auto host = std::make_shared<Host>(io, std::move(options));
    Post(io, host, [](Host& self) { self.Feed(Boot{nullptr, EntropySeed(), {}, {EntropySeed(), EntropySeed()}}); });
    return host;
  }

  // From the loop, unless the host is gone by then.
  template <class Work>
  static void Post(asio::io_context& io, const std::shared_ptr<Host>& host, Work work) {
    asio::post(io, [weak = std::weak_ptr<Host>(host), work = std::move(work)]() mutable {
      if (const auto self = weak.lock()) work(*self);
    });
  }

  // From the loop, so that an answer may ask again: steps do not nest. All that is asked until then leaves in one write.
  void Ask(const v1::Command& command, std::function<void(const v1::Outcome&)> answer) {
    if (asked_ == commands_.size()) commands_.emplace_back();
    commands_[asked_] = command;
    answers_[next_call_ + asked_] = std::move(answer);
    if (asked_++ == 0) Post(loop_, shared_from_this(), [](Host& self) { self.FeedAsked(); });
  }

  const ClientView& view() const { return core_.view(); }
  const std::string& peer_cell() const { return peer_cell_; }

 private:
  void FeedAsked() {
    constexpr size_t kKeptCommandsMax = 1'024;
    constexpr size_t kKeptContentsMax = 4 << 10;
    const size_t count = std::exchange(asked_, 0);
    const uint64_t first = std::exchange(next_call_, next_call_ + count);
    commands_.swap(feeding_);
    FeedTogether(count, [&](size_t i) { return Input(bramah::Call{CallId(first + i), &feeding_[i], true, &feeding_[i]}); });
    const auto is_large = [](const v1::Command& command) {
      return command.contents().size() > kKeptContentsMax || command.parts_size() > 0;
    };
    if (count > kKeptCommandsMax || std::any_of(feeding_.begin(), feeding_.begin() + static_cast<ptrdiff_t>(count), is_large))
      feeding_.clear();
  }

  void Step(Time now, const Input& input, Effects& out) override {
    {
      const auto lock = options_.step_mutex == nullptr ? std::unique_lock<std::mutex>() : std::unique_lock(*options_.step_mutex);
      core_.Step(now, input, out, followed());
    }
    if (options_.on_step != nullptr) options_.on_step();
    if (options_.tls == nullptr || now < next_trust_check_) return;
    next_trust_check_ = now + TlsDirectory::kLookEvery;
    Post(loop_, shared_from_this(), [](Host& self) { self.CloseDisowned(); });  // steps do not nest
  }

  // Expiry is left to the replicas, which may have a grace period.
  void CloseDisowned() {
    options_.tls->Refresh(Now());
    DismissIf([this](const TlsIdentity* peer, bool) {
      return std::string(peer != nullptr && options_.tls->current().Disowns(*peer) ? "no longer trusted" : "");
    });
  }

  void OnReply(CallId call, const v1::Outcome& outcome) override {
    const auto found = answers_.find(call.value());
    if (found == answers_.end()) return;
    const auto answer = std::move(found->second);
    answers_.erase(found);
    answer(outcome);
  }

  void OnEvent(const CoreEvent& event) override {
    if (options_.on_event != nullptr) options_.on_event(event);
  }

  void OnPeer(const v1::Hello& hello) override { peer_cell_ = hello.cell(); }

  asio::io_context& loop_;
  const ClientOptions options_;
  Handshakes handshakes_;
  const client::ClientConfig config_;
  client::Client core_;
  Time next_trust_check_ = 0;
  uint64_t next_call_ = 1;
  std::unordered_map<uint64_t, std::function<void(const v1::Outcome&)>> answers_;  // by call
  // Both are used again and again, because making a Command costs more than filling it.
  std::vector<v1::Command> commands_;  // the first `asked_` wait to be fed
  std::vector<v1::Command> feeding_;
  size_t asked_ = 0;
  std::string peer_cell_;
};

RealClient::RealClient(ClientOptions options)
    : own_io_(std::make_unique<asio::io_context>(1)), io_(*own_io_), host_(Host::Make(io_, std::move(options))) {}
RealClient::RealClient(asio::io_context& io, ClientOptions options) : io_(io), host_(Host::Make(io, std::move(options))) {}
RealClient::~RealClient() = default;

const ClientView& RealClient::view() const { return host_->view(); }
const std::string& RealClient::peer_cell() const { return host_->peer_cell(); }
asio::io_context& RealClient::io() { return io_; }
void RealClient::Wake() {
  asio::post(io_, [] {});
}

void RealClient::Start(const v1::Command& command, std::function<void(const v1::Outcome&)> answer) {
  host_->Ask(command, std::move(answer));
}

v1::Outcome RealClient::Call(const v1::Command& command, Duration timeout) {
  const Time deadline = timeout == kNever ? kNever : Now() + timeout;
  // Shared, since the answer may come after this call has given up.
  const auto answer = std::make_shared<std::optional<v1::Outcome>>();
  Start(command, [answer](const v1::Outcome& outcome) { *answer = outcome; });
  if (RunUntil([&] { return answer->has_value(); }, deadline)) return **answer;
  v1::Outcome late;
  late.set_code(v1::TIMED_OUT);
  return late;
}

void RealClient::EndSession(Duration timeout, bool confirmed) {
  const SessionState state = view().state;
  if (state != SessionState::kActive && state != SessionState::kJeopardy) return;
  v1::Command command;
  command.set_kind(v1::END_SESSION);
  const auto answered = std::make_shared<bool>(false);
  Start(command, [answered](const v1::Outcome&) { *answered = true; });
  RunUntil([&] { return *answered || (!confirmed && view().LeavesNothing()); }, timeout == kNever ? kNever : Now() + timeout);
  // The request may still wait in its connection, behind a write whose completion has not been handled.
  if (!*answered) io_.poll();
}

bool RealClient::RunUntil(const std::function<bool()>& done, Time deadline) {
  if (io_.stopped()) io_.restart();  // somebody else has run it until nothing was left to do
  const auto work = asio::make_work_guard(io_);
  BootTimer limit(io_);
  const auto late = std::make_shared<bool>(false);  // shared: the cancelled wait outlives this frame
  if (deadline != kNever) {
    limit.expires_at(ToTimePoint(deadline));
    limit.async_wait([late](std::error_code error) { *late = !error; });
  }
  while (!*late && !done()) io_.run_one();
  return done();
}

}  // namespace bramah::net_real
