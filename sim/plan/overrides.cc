#include "sim/plan/overrides.h"

#include <algorithm>

#include "absl/strings/strip.h"
#include "core/base/hash.h"
#include "sim/plan/plan.h"
#include "sim/plan/timing.h"

namespace bramah::sim {
namespace {

void SetKnob(const Override& change, v1::Plan& plan) {
  using Descriptor = google::protobuf::FieldDescriptor;
  google::protobuf::Message* const group = v1::Plan::GetReflection()->MutableMessage(&plan, change.knob.group);
  const google::protobuf::Reflection& reflection = *group->GetReflection();
  const Descriptor* const field = change.knob.field;
  switch (field->cpp_type()) {
    case Descriptor::CPPTYPE_BOOL: return reflection.SetBool(group, field, change.value != 0);
    case Descriptor::CPPTYPE_ENUM: return reflection.SetEnumValue(group, field, static_cast<int>(change.value));
    case Descriptor::CPPTYPE_INT32: return reflection.SetInt32(group, field, static_cast<int32_t>(change.value));
    case Descriptor::CPPTYPE_UINT32: return reflection.SetUInt32(group, field, static_cast<uint32_t>(change.value));
    case Descriptor::CPPTYPE_INT64: return reflection.SetInt64(group, field, static_cast<int64_t>(change.value));
    default: return reflection.SetUInt64(group, field, change.value);
  }
}

// Returns a clause for each ratio that the plan breaks.
std::vector<std::string> RatiosNotKept(const v1::Plan& plan) {
  const Timing timing = TimingOf(plan);
  const Duration election = timing.election_min;
  const Duration chosen_lease = plan.knobs().chosen_lease_ns();
  std::vector<std::string> broken;
  const auto add_if = [&broken](bool is_broken, const char* clause) {
    if (is_broken) broken.emplace_back(clause);
  };
  add_if(timing.lease < 8 * election, "lease is below 8 times election_min");
  add_if(chosen_lease != 0 && chosen_lease < 8 * election, "chosen_lease is below 8 times election_min");
  add_if(timing.margin < 2 * election, "keepalive_margin is below 2 times election_min");
  add_if(timing.heartbeat > election / 3, "heartbeat is above a third of election_min");
  add_if(plan.knobs().election_range_ns() > election, "election_range is above election_min");
  add_if(plan.network().delay_max_ns() > election, "delay_max is above election_min");
  add_if(plan.disk().sync_max_ns() > std::max(2 * kMillisecond, election / 8), "sync_max is above an eighth of election_min");
  add_if(plan.cpu().step_ns() > election / 100, "step is above a hundredth of election_min");
  return broken;
}

}  // namespace

std::string Knob::name() const { return std::string(absl::StripSuffix(field->name(), "_ns")); }
bool Knob::is_duration() const { return name() != field->name(); }

std::vector<Knob> AllKnobs() {
  std::vector<Knob> knobs;
  for (const char* name : {"knobs", "network", "disk", "cpu"}) {
    const google::protobuf::FieldDescriptor* const group = v1::Plan::descriptor()->FindFieldByName(name);
    const google::protobuf::Descriptor& type = *group->message_type();
    for (int i = 0; i < type.field_count(); ++i) {
      if (!type.field(i)->is_repeated()) knobs.push_back({.group = group, .field = type.field(i)});
    }
  }
  return knobs;
}

absl::Status ApplyOverrides(const std::vector<Override>& overrides, v1::Plan& plan) {
  if (overrides.empty()) return absl::OkStatus();
  for (const Override& change : overrides) SetKnob(change, plan);
  plan.clear_trace_hash();
  return ValidatePlan(plan);
}

std::vector<std::string> BrokenRatios(const v1::Plan& before, const v1::Plan& after) {
  std::vector<std::string> broken = RatiosNotKept(after);
  for (const std::string& earlier : RatiosNotKept(before)) std::erase(broken, earlier);
  return broken;
}

uint64_t HashOfSchedule(const v1::Plan& plan) {
  uint64_t hash = 0;
  std::string bytes;
  const auto fold = [&](const auto& items) {
    hash = FoldHash(hash, static_cast<uint64_t>(items.size()));
    for (const auto& item : items) {
      item.SerializeToString(&bytes);
      hash = FoldHash(hash, Hash64(bytes));
    }
  };
  fold(plan.fault());
  fold(plan.operation());
  fold(plan.workload());
  return hash;
}

}  // namespace bramah::sim
