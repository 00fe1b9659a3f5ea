#include "core/replica/master/write_pipeline.h"

#include <algorithm>

#include "core/api/command_kinds.h"
#include "core/base/check.h"

namespace bramah::replica {
namespace {

// More than any correct client says with a command that has no contents.
constexpr uint64_t kSmallCommand = 64 << 10;

// Commands up to this size, as those of locks, do not queue behind larger ones for the disk. Their number is bounded.
constexpr uint64_t kLightCommand = 256;

constexpr uint64_t Left(uint64_t places, uint64_t taken) { return places - std::min(places, taken); }

bool MakesRoom(const v1::Command& command, uint64_t bytes) {
  return Has(command.kind(), Trait::kGivesUp) && bytes <= kSmallCommand;
}

}  // namespace

Time WritePipeline::HeldSince() const {
  for (const Held& held : held_) {
    if (held.prepared && !held.patient && Fits(held)) return held.since;
  }
  return kNever;
}

// Freed places go to the clients that were just answered, so each session has one place in any case [D-65].
bool WritePipeline::HasRoom(SessionId session, uint64_t bytes) const {
  return shares_.Admits(session, bytes, std::max<uint64_t>(Left(config_->requests_inflight_max, external_), 1));
}

bool WritePipeline::ExternalWaitsForDisk(uint64_t bytes) const {
  return external_ >= entries_share_ || (bytes > kLightCommand && external_bytes_ >= disk_share_);
}

WritePipeline::Held* WritePipeline::Admit(const Pending& from, const v1::Command& command) {
  BRAMAH_CHECK(from.session);
  const auto [address, is_new] = in_flight_.insert_or_assign({from.session, from.seq}, Address{from.conn, from.id});
  if (!is_new) return nullptr;
  const uint64_t places = Left(config_->writes_held_max, held_.size() + deferred_.size());
  if (!MakesRoom(command, from.bytes) && !shares_.Admits(from.session, from.bytes, places)) {
    in_flight_.erase(address);  // Another copy may be in the log already, so it is not refused; the client asks again.
    return nullptr;
  }
  growth_ += from.growth;
  shares_.Begin(from.session, from.bytes);
  Held& write = arrived_;
  write.from = from;
  write.command = command;
  write.prepared = write.patient = false;
  write.touches.clear();
  return &write;
}

bool WritePipeline::Defer(Held& write) {
  const Pending from = write.from;
  const bool large = from.bytes > kLightCommand;
  const bool is_full = pending_.size() >= std::min<uint64_t>(entries_share_, config_->requests_inflight_max) ||
                       (large && IsDiskTaken(from.bytes));
  const bool waits = is_full || deferred_.HasNext(large) || deferred_.Has(from.session);
  if (!waits || MakesRoom(write.command, from.bytes)) return false;
  deferred_bytes_ += from.bytes;
  deferred_.Push(from.session, large, std::move(write));
  return true;
}

void WritePipeline::SetDiskShare(uint64_t bytes, uint64_t entries) {
  disk_share_ = std::min(bytes, config_->writes_bytes_max / 4);
  entries_share_ = entries;
  const uint64_t entries_max = std::min<uint64_t>(entries, config_->requests_inflight_max);
  for (uint64_t places = Left(entries_max, pending_.size()); places > 0; --places) {
    const bool has_large = deferred_.HasNext(/*large=*/true) && !IsDiskTaken();
    if (!has_large && !deferred_.HasNext(/*large=*/false)) return;
    large_went_ = has_large && !(large_went_ && deferred_.HasNext(/*large=*/false));
    held_.push_back(deferred_.Pop(large_went_));
    deferred_bytes_ -= held_.back().from.bytes;
    Wake();
  }
}

void WritePipeline::Hold(Held&& write) {
  if (write.patient) patient_ = true;
  held_.push_back(std::move(write));
}

void WritePipeline::Proposed(const Pending& from, LogIndex index) {
  if (!from.session) return;
  const bool is_new = pending_.try_emplace(index, from).second;
  BRAMAH_CHECK(is_new);
}

std::optional<WritePipeline::Pending> WritePipeline::TakeApplied(LogIndex index) {
  const auto it = pending_.find(index);
  if (it == pending_.end()) return std::nullopt;
  const Pending pending = it->second;
  pending_.erase(it);
  return pending;
}

WritePipeline::Pending WritePipeline::End(Pending pending) {
  const auto address = in_flight_.find({pending.session, pending.seq});
  BRAMAH_CHECK(address != in_flight_.end());
  pending.conn = address->second.conn;
  pending.id = address->second.id;
  in_flight_.erase(address);
  growth_ -= pending.growth;
  shares_.End(pending.session, pending.bytes);
  return pending;
}

void WritePipeline::ListWaiting(SessionId session, ConnId conn, v1::Ping& list) const {
  for (auto at = in_flight_.lower_bound({session, RequestSeq()}); at != in_flight_.end() && at->first.first == session; ++at) {
    if (at->second.conn == conn) list.add_waiting(at->second.id);
  }
}

bool WritePipeline::StayPatient(Time now, bool creating, absl::FunctionRef<bool(const v1::Command&)> would_queue) {
  BRAMAH_CHECK(patient_ && !held_.empty());
  if (!pending_.empty() || creating) {
    patient_until_ = kNever;
  } else if (patient_until_ == kNever) {
    patient_until_ = now + kPatience;
  }
  if (now >= patient_until_) return false;
  return !std::exchange(state_changed_, false) ||
         std::all_of(held_.begin(), held_.end(), [&](const Held& held) { return !held.patient || would_queue(held.command); });
}

void WritePipeline::Retry(absl::FunctionRef<void(Held&)> prepare, absl::FunctionRef<bool(Held&)> ready,
                          absl::FunctionRef<void(Held&)> propose) {
  retry_held_ = false;
  patient_ = false;
  patient_until_ = kNever;
  for (Held& held : held_) {
    held.patient = false;
    if (!held.prepared || ready(held)) prepare(held);
  }
  const auto wait = std::stable_partition(held_.begin(), held_.end(), ready);
  for (auto at = held_.begin(); at != wait; ++at) propose(*at);
  held_.erase(held_.begin(), wait);
}

}  // namespace bramah::replica
