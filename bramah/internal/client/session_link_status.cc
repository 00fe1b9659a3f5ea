// What a session believes, for all threads.
#include <algorithm>

#include "absl/strings/str_cat.h"
#include "bramah/internal/client/outcome_status.h"
#include "bramah/internal/client/session_link.h"
#include "bramah/internal/client/session_token.h"
#include "core/api/path.h"
#include "core/client/session/cell_record.h"

namespace bramah {

void SessionLink::Publish() {
  if (parts_->client == nullptr) return;
  const net_real::ClientView& view = parts_->client->view();
  const std::lock_guard lock(*mutex_);
  if (abandoned_) return;
  belief_.state = view.state;
  belief_.lease_end = view.lease_end;
  belief_.lease_length = view.lease_length;
  belief_.reason = static_cast<uint32_t>(view.reason);
  belief_.refusal.clear();
  if (view.refusal != nullptr) belief_.refusal = view.refusal->reason;
  if (view.refusal != nullptr && view.refusal->code == v1::MIXED_CELLS) {
    belief_.refusal = view.refusal->endpoint + " belongs to another cell than this session; after a restore, wait for the " +
                      "next session, and otherwise correct the endpoints or restart this process";
  }
  belief_.late = view.keepalive_overdue;
}

void SessionLink::UpdateRecord() {
  const v1::CellRecord* const known = parts_->client == nullptr ? nullptr : parts_->client->view().record;
  if (known != nullptr && JudgeCellId(known->id(), wanted_cell_id_).ok()) client::Adopt(*known, *record_);
}

SessionStatus SessionLink::status() const {
  if (loop_->inherited()) return {.why = std::string(InheritedByFork().message())};
  const std::lock_guard lock(*mutex_);
  const Duration left = belief_.lease_end - loop_->Now();
  const bool active = belief_.state == net_real::SessionState::kActive && left > 0;
  if (active) {
    std::string why = belief_.late ? belief_.refusal : "";
    if (belief_.reason == v1::END_BY_OPERATOR) why = WhyEnded(belief_.reason);
    return {SessionState::kActive, absl::Nanoseconds(left), why, belief_.late, absl::Nanoseconds(belief_.lease_length)};
  }
  if (belief_.state == net_real::SessionState::kExpired || belief_.state == net_real::SessionState::kNone) {
    return {SessionState::kEnded, absl::ZeroDuration(), WhyEnded(belief_.reason)};
  }
  const Duration grace = client::ClientConfig().grace;
  std::string why = belief_.refusal.empty() ? "no master answers; see 'bramah status'" : belief_.refusal;
  if (belief_.reason != v1::END_UNKNOWN) why = WhyEnded(belief_.reason);
  return {SessionState::kJeopardy, absl::Nanoseconds(std::max<Duration>(left + grace, 0)), why};
}

bool SessionLink::abandoned() const {
  const std::lock_guard lock(*mutex_);
  return abandoned_;
}

void SessionLink::Opened(const v1::Outcome& opened) {
  LearnCell();
  const std::string line = FormatToken({opened.session(), opened.nonce_high(), opened.nonce_low()});
  const std::lock_guard lock(*mutex_);
  identity_ = {line.substr(0, line.size() - 1), opened.session()};
}

std::string SessionLink::token() const {
  if (loop_->inherited()) return "";
  const std::lock_guard lock(*mutex_);
  return identity_.token;
}

uint64_t SessionLink::id() const {
  if (loop_->inherited()) return 0;
  const std::lock_guard lock(*mutex_);
  return identity_.id;
}

uint64_t SessionLink::cell_id() const {
  if (loop_->inherited()) return 0;
  const std::lock_guard lock(*mutex_);
  return cell_id_;
}

void SessionLink::LearnCell() {
  const std::lock_guard lock(*mutex_);
  if (cell_.empty() && parts_->client != nullptr) cell_ = parts_->client->cell();
  if (cell_id_ == 0 && parts_->client != nullptr) cell_id_ = parts_->client->view().cell_id;
}

std::string SessionLink::cell() const {
  const std::lock_guard lock(*mutex_);
  return cell_;
}

absl::Status SessionLink::JudgeCell(std::string_view cell) const {
  if (loop_->inherited()) return InheritedByFork();
  if (cell == "local" && wanted_cell_id_.empty()) return absl::OkStatus();
  const std::lock_guard lock(*mutex_);
  if (cell == "local" || cell_.empty() || cell == cell_) return JudgeCellId(cell_id_, wanted_cell_id_);
  return StatusWith(absl::StatusCode::kInvalidArgument, "wrong_cell",
                    absl::StrCat("the session belongs to cell '", cell_, "', not '", std::string(cell), "'"),
                    absl::StrCat("write /ls/", cell_, "/... or pass that cell's endpoints"));
}

Duration SessionLink::LeaseLeft() const {
  return belief_.state == net_real::SessionState::kActive ? std::max<Duration>(belief_.lease_end - loop_->Now(), 0) : 0;
}

Duration SessionLink::NoticeToLeaders() const {
  if (belief_.reason == v1::END_BY_OPERATOR) return kNever;
  return belief_.late ? NoticeOf(belief_.lease_length) : 0;
}

Duration SessionLink::CertainFor(uint64_t handle, bool leads) const {
  if (loop_->inherited()) return 0;
  const std::lock_guard lock(*mutex_);
  const Duration left = LeaseLeft();
  return left > (leads ? NoticeToLeaders() : 0) && parts_->client->view().Holds(HandleId(handle)) ? left : 0;
}

Time SessionLink::CertainUntil() const {
  if (loop_->inherited()) return INT64_MIN;
  const std::lock_guard lock(*mutex_);
  return LeaseLeft() > 0 ? belief_.lease_end : INT64_MIN;
}

bool SessionLink::Holds(std::string_view path) const { return parts_->client != nullptr && parts_->client->view().Holds(path); }

bool SessionLink::AddMember(uint64_t instance) {
  const std::lock_guard lock(*mutex_);
  return members_.insert(instance).second;
}

void SessionLink::RemoveMember(uint64_t instance) {
  const std::lock_guard lock(*mutex_);
  members_.erase(instance);
}

void SessionLink::PeekCache(const client::CacheQuery& read, absl::FunctionRef<void(const v1::Outcome&)> use) const {
  if (loop_->inherited() || loop_->delays_reads() || !order_.idle()) return;
  const std::lock_guard lock(*mutex_);
  if (belief_.state != net_real::SessionState::kActive) return;
  if (const v1::Outcome* const cached = parts_->client->view().PeekCache(loop_->Now(), read, changes_)) use(*cached);
}

}  // namespace bramah
