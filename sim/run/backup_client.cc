#include "sim/run/backup_client.h"

#include <variant>

#include "core/backup/backup.h"
#include "sim/base/stream.h"

namespace bramah::sim {
namespace {

// The client library uses neither this timer nor connection ids this high.
constexpr TimerId kBackupTimer = TimerId::kAdmission;
constexpr uint64_t kFirstBackupConn = (uint64_t{1} << 40) + 1;

// A request or its response may be lost here, unlike on a real connection.
constexpr Duration kBackupRetry = 200 * kMillisecond;
constexpr uint32_t kBackupRetriesMax = 25;

}  // namespace

void BackupClient::Begin(const Application::Order& order, Effects& out) {
  End(out);
  download_.emplace(order.applied_at_least);
  conn_ = ConnId(conn_ ? conn_.value() + 2 : kFirstBackupConn);
  members_ = order.members;
  began_ = order.began;
  retries_ = 0;
  v1::Hello& hello = out.Connect(conn_, order.endpoint);
  hello.set_version(1);
  hello.set_cell("local");
  hello.set_role(v1::Hello::CLIENT);
  hello.set_principal(principal_);
  hello.set_features(v1::FEATURE_FAREWELL);
}

bool BackupClient::Step(Time now, const Input& input, Effects& out) {
  if (const auto* timer = std::get_if<TimerFired>(&input); timer != nullptr && timer->timer == kBackupTimer) {
    if (!download_.has_value()) return true;
    ++retries_;
    if (retries_ > kBackupRetriesMax) {
      End(out);
    } else {
      Request(now, out);
    }
    return true;
  }
  const ConnId conn = ConnOf(input);
  if (conn.value() < kFirstBackupConn) return false;
  if (conn != conn_ || !download_.has_value()) return true;
  if (const auto* up = std::get_if<ConnUp>(&input); up != nullptr && admin::IsListedMember(members_, *up->peer)) {
    source_ = ReplicaId(up->peer->member());
    out.Send<v1::StatusRequest>(conn_);  // for ReplyChecker
    Request(now, out);
  } else if (const auto* deliver = std::get_if<Deliver>(&input)) {
    OnMessage(now, deliver->message, out);
  } else {
    End(out);
  }
  return true;
}

void BackupClient::OnMessage(Time now, const Message& message, Effects& out) {
  using Next = admin::Download::Next;
  if (const auto* farewell = message.As<v1::Farewell>()) {
    if (farewell->code() == v1::PERMISSION_DENIED) done_(began_, v1::PERMISSION_DENIED, "");
    return End(out);
  }
  const auto* const chunk = message.As<v1::SnapshotChunk>();
  const Next next = chunk == nullptr || !download_.has_value() ? Next::kWait : download_->Take(*chunk);
  if (next == Next::kWait) return;
  if (next != Next::kDone) {
    while (const auto request = download_->NextRequest()) out.Send<v1::SnapshotRequest>(conn_) = *request;
  }
  if (next == Next::kIgnore) return;
  if (chunk->offset() == 0) file_ = backup::HeaderOf(*chunk, "local", source_);
  file_ += chunk->data();
  if (next == Next::kContinue) return out.Arm(kBackupTimer, now + kBackupRetry);
  done_(began_, v1::OK, file_);
  End(out);
}

void BackupClient::Request(Time now, Effects& out) {
  if (download_.has_value()) out.Send<v1::SnapshotRequest>(conn_) = download_->Repeat();
  out.Arm(kBackupTimer, now + kBackupRetry);
}

void BackupClient::End(Effects& out) {
  if (!download_.has_value()) return;
  download_.reset();
  out.Close(conn_, CloseReason::kShutdown);
  out.Cancel(kBackupTimer);
}

}  // namespace bramah::sim
