#include "net_real/query/state_reader.h"

#include <memory>
#include <utility>

#include "asio/io_context.hpp"
#include "core/admin/download.h"
#include "core/base/problem.h"
#include "core/wire/frame.h"
#include "net_real/query/visitor.h"
#include "net_real/transport/connection.h"

namespace bramah::net_real {
namespace {

constexpr Duration kAskAgainAfter = 50 * kMillisecond;
// Much longer than it takes to make the largest state ready: the replica has been cut off from its cell.
constexpr Duration kReadyWithin = 600 * kSecond;

class StateReader : public ConnectionOwner {
 public:
  StateReader(const std::string& endpoint, uint64_t least, Duration patience, const TakePart& take,
              std::shared_ptr<TlsDirectory> tls, const std::string& principal, const v1::Configuration* cell)
      : endpoint_(endpoint),
        cell_(cell),
        patience_(patience),
        take_(take),
        limit_(io_),
        pause_(io_),
        visitor_(io_, std::move(tls), principal),
        download_(least) {
    connection_ = visitor_.Visit(ConnId(1), endpoint, this);
  }

  std::optional<Failure> Run() {
    WaitAtMost(patience_);
    io_.run();
    connection_->Close();
    return std::move(failure_);
  }

 private:
  void OnUp(ConnId, const v1::Hello& hello) override {
    if (cell_ != nullptr && !admin::IsListedMember(*cell_, hello)) {
      return Finish(Failure{kExitConfig, "mixed_cells", "the replica at " + endpoint_ + " is not a member of this cell",
                            "stop that replica or correct its address, and run the command again"});
    }
    Ask(download_.Repeat());
  }

  void OnMessage(ConnId, const Message& message) override {
    if (const auto* why = message.As<v1::Farewell>()) {
      refusal_ = why->reason();
      denied_ = why->code() == v1::PERMISSION_DENIED;
    }
    const auto* part = message.As<v1::SnapshotChunk>();
    if (part == nullptr) return;
    WaitAtMost(patience_);
    const admin::Download::Next next = download_.Take(*part);
    if (next == admin::Download::Next::kWait) {
      return Now() > ready_by_ ? Finish(Lost("the replica at " + endpoint_ + " lags behind its cell")) : AskLater();
    }
    if (next == admin::Download::Next::kIgnore) return AskAhead();
    if (auto failure = take_(*part)) return Finish(std::move(failure));
    WaitAtMost(patience_);  // a slow output is not the replica's silence
    next == admin::Download::Next::kDone ? Finish(std::nullopt) : AskAhead();
  }

  void OnDown(ConnId, CloseReason) override {
    if (visitor_.refusal() != nullptr) refusal_ = visitor_.refusal()->reason();
    Finish(Lost("the connection to the replica at " + endpoint_ + " was lost"));
  }

  void Ask(const v1::SnapshotRequest& request) {
    std::string frame;
    EncodeFrame(MessageKind::kSnapshotRequest, request, &frame);
    connection_->Queue(frame);
    connection_->Flush();
  }

  void AskAhead() {
    while (const std::optional<v1::SnapshotRequest> request = download_.NextRequest()) Ask(*request);
  }

  void AskLater() {
    pause_.expires_at(ToTimePoint(Now() + kAskAgainAfter));
    pause_.async_wait([this](std::error_code error) {
      if (!error) Ask(download_.Repeat());
    });
  }

  void WaitAtMost(Duration patience) {
    limit_.expires_at(ToTimePoint(Now() + patience));
    limit_.async_wait([this](std::error_code error) {
      if (!error) Finish(Lost("the replica at " + endpoint_ + " does not answer"));
    });
  }

  Failure Lost(std::string cause) const {
    const Problem refusal = Problem::FromLine(refusal_);
    if (refusal.remedy.empty())
      return {kExitUnavailable, "unreachable", std::move(cause), "see 'bramah status', and run the command again"};
    if (denied_) return Failure::From(kExitPermission, "permission_denied", refusal);
    return Failure::From(kExitUnavailable, "refused", refusal);
  }

  void Finish(std::optional<Failure> failure) {
    failure_ = std::move(failure);
    io_.stop();
  }

  const std::string endpoint_;
  const v1::Configuration* const cell_;
  const Duration patience_;
  const Time ready_by_ = Now() + kReadyWithin;
  const TakePart& take_;
  asio::io_context io_{1};
  BootTimer limit_;
  BootTimer pause_;
  Visitor visitor_;
  std::shared_ptr<Connection> connection_;
  admin::Download download_;
  std::string refusal_;
  bool denied_ = false;
  std::optional<Failure> failure_;
};

}  // namespace

std::optional<Failure> ReadState(const std::string& endpoint, uint64_t least, Duration patience, const TakePart& take,
                                 std::shared_ptr<TlsDirectory> tls, const std::string& principal, const v1::Configuration* cell) {
  return StateReader(endpoint, least, patience, take, std::move(tls), principal, cell).Run();
}

}  // namespace bramah::net_real
