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

}  // namespace

Time WritePipeline::HeldSince() const {
  for (const Held& held : held_) {
    if (held.prepared && !held.patient && Fits(held)) return held.since;
  }
  return kNever;
}

WritePipeline::Held* WritePipeline::FindHeld(SessionId session, RequestSeq seq) {
  for (Held& held : held_) {
    if (held.from.session == session && held.from.seq == seq) return &held;
  }
  return nullptr;
}

// Freed places go to the clients that were just answered, so a retransmitted command might never find one. Each session therefore
// has one place in any case. Its oldest command has two more than are free, which its later commands cannot take [D-65].
bool WritePipeline::HasRoom(SessionId session, uint64_t bytes, bool oldest) const {
  const uint64_t free = Left(config_->requests_inflight_max, pending_.size() + external_);
  const uint64_t places = oldest ? free + 2 : std::max<uint64_t>(free, 1);
  return shares_.Admits(session, bytes, std::min(places, Left(config_->writes_held_max, held_.size())));
}

WritePipeline::Held* WritePipeline::Admit(const Pending& from, const v1::Command& command) {
  BRAMAH_CHECK(from.session);
  const auto copy = in_flight_.find({from.session, from.seq});
  if (copy != in_flight_.end()) {
    Held* const held = copy->second ? nullptr : FindHeld(from.session, from.seq);
    Pending& pending = held != nullptr ? held->from : pending_[copy->second];
    pending.conn = from.conn;
    pending.id = from.id;
    return nullptr;
  }
  const bool makes_room = Has(command.kind(), Trait::kGivesUp) && from.bytes <= kSmallCommand;
  // Another copy may be in the log already, so it is not refused; the client asks again.
  if (!makes_room && !HasRoom(from.session, from.bytes, from.seq.value() == command.first_outstanding())) return nullptr;
  Held& write = arrived_;
  write.deferred = !makes_room && (WaitsForDisk(from.bytes) || (deferred_bytes_ > 0 && from.bytes > kLightCommand));
  if (write.deferred) deferred_bytes_ += from.bytes;
  if (write.deferred && from.bytes <= kLightCommand) ++deferred_light_;
  growth_ += from.growth;
  shares_.Begin(from.session, from.bytes);
  write.from = from;
  write.command = command;
  write.prepared = write.patient = false;
  write.touches.clear();
  return &write;
}

bool WritePipeline::WaitsForDisk(uint64_t bytes) const {
  if (disk_share_ == 0 || pending_.size() >= entries_share_) return true;
  return bytes > kLightCommand && shares_.bytes() - deferred_bytes_ - external_bytes_ >= disk_share_;
}

void WritePipeline::SetDiskShare(uint64_t bytes, uint64_t entries) {
  disk_share_ = bytes;
  entries_share_ = entries;
  if (deferred_bytes_ == 0 || WaitsForDisk(deferred_light_ > 0 ? 0 : UINT64_MAX)) return;
  uint64_t places = entries - pending_.size();
  for (Held& held : held_) {
    if (!held.deferred || WaitsForDisk(held.from.bytes)) continue;
    held.deferred = false;
    deferred_bytes_ -= held.from.bytes;
    if (held.from.bytes <= kLightCommand) --deferred_light_;
    Wake();
    if (--places == 0) return;
  }
}

void WritePipeline::Hold(Held&& write) {
  if (write.patient) patient_ = true;
  if (write.from.session) in_flight_[{write.from.session, write.from.seq}] = LogIndex();
  held_.push_back(std::move(write));
}

void WritePipeline::Proposed(const Pending& from, LogIndex index) {
  if (!from.session) return;
  in_flight_[{from.session, from.seq}] = index;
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

void WritePipeline::End(const Pending& pending) {
  const bool was_in_flight = in_flight_.erase({pending.session, pending.seq}) != 0;
  BRAMAH_CHECK(was_in_flight);
  growth_ -= pending.growth;
  shares_.End(pending.session, pending.bytes);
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

void WritePipeline::Retry(absl::FunctionRef<void(Held&)> prepare, absl::FunctionRef<bool(const Held&)> ready,
                          absl::FunctionRef<void(Held&)> propose) {
  retry_held_ = false;
  patient_ = false;
  patient_until_ = kNever;
  for (Held& held : held_) {
    held.patient = false;
    if (!held.deferred && (!held.prepared || ready(held))) prepare(held);
  }
  const auto wait = std::stable_partition(held_.begin(), held_.end(), [&](const Held& held) { return !held.deferred && ready(held); });
  for (auto at = held_.begin(); at != wait; ++at) propose(*at);
  held_.erase(held_.begin(), wait);
}

}  // namespace bramah::replica
