#include "sim/plan/overrides.h"

#include <algorithm>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "core/base/hash.h"
#include "sim/plan/idle_fields.h"
#include "sim/plan/plan.h"
#include "sim/plan/timing.h"

namespace bramah::sim {
namespace {

using ProtoField = google::protobuf::FieldDescriptor;

// The fields of Plan that hold knobs. If two have a knob of the same name, that name alone means the earlier.
constexpr const char* kKnobGroups[] = {"knobs", "network", "disk", "cpu"};

bool IsKnobGroup(const ProtoField* field) { return absl::c_linear_search(kKnobGroups, field->name()); }

// Returns whether the name of `field` is clear without its first part.
bool MayOmitGroup(const PlanField& field) {
  if (!IsKnobGroup(field.path[0])) return false;
  const auto has_name = [&field](const char* group) {
    return v1::Plan::descriptor()->FindFieldByName(group)->message_type()->FindFieldByName(field.path[1]->name()) != nullptr;
  };
  return *absl::c_find_if(kKnobGroups, has_name) == field.path[0]->name();
}

bool MayBeOverridden(const ProtoField* leaf) {
  if (leaf->is_repeated()) return leaf->cpp_type() == ProtoField::CPPTYPE_STRING;
  const bool identifies_run = leaf->name() == "version" || leaf->name() == "seed" || leaf->name() == "trace_hash";
  return !identifies_run;
}

// Appends the fields of the message `type`, to which the path of `outer` leads.
void AppendPlanFields(const google::protobuf::Descriptor& type, const PlanField& outer, std::vector<PlanField>& fields) {
  for (int i = 0; i < type.field_count(); ++i) {
    PlanField field = outer;
    field.path.push_back(type.field(i));
    if (field.leaf()->message_type() != nullptr) {
      AppendPlanFields(*field.leaf()->message_type(), field, fields);
    } else if (MayBeOverridden(field.leaf())) {
      fields.push_back(field);
      field.inverted = field.leaf()->cpp_type() == ProtoField::CPPTYPE_BOOL && absl::StartsWith(field.leaf()->name(), "no_");
      if (field.inverted) fields.push_back(field);
    }
  }
}

// Fails if `field` is idle. A field of every item of a list has to be idle in all of them.
absl::Status CheckEffect(const PlanField& field, std::vector<IdleField> idle, const v1::Plan& plan) {
  std::erase_if(idle, [&field](const IdleField& each) {
    const bool is_other_item = field.item.has_value() && std::cmp_not_equal(*field.item, each.item);
    const bool is_in_other_group = !each.group.empty() && each.group != field.path[0]->name();
    return each.name != field.leaf()->name() || is_in_other_group || is_other_item;
  });
  if (idle.empty()) return absl::OkStatus();
  const bool is_of_all_items = field.list() != nullptr && !field.item.has_value();
  const bool has_effect = is_of_all_items && std::ssize(idle) < plan.GetReflection()->FieldSize(plan, field.list());
  return has_effect ? absl::OkStatus() : idle.front().Refusal();
}

// Returns whether `change` chooses when the operations of a workload begin. The three ways exclude each other.
bool ChoosesArrivals(const Override& change) {
  const ProtoField* const leaf = change.field.leaf();
  if (leaf->containing_type() != v1::Workload::descriptor()) return false;
  return leaf->name() == "every_ns" || leaf->name() == "rate" || leaf->name() == "in_flight";
}

void ClearArrivals(const Override& change, v1::Workload& workload) {
  workload.clear_every_ns();
  workload.clear_rate();
  workload.clear_in_flight();
  if (change.field.leaf()->name() == "in_flight") workload.clear_poisson();  // A closed loop has no distances to draw.
}

void SetLeaf(const Override& change, google::protobuf::Message& message) {
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  const ProtoField* const leaf = change.field.leaf();
  if (ChoosesArrivals(change)) ClearArrivals(change, static_cast<v1::Workload&>(message));
  if (leaf->is_repeated()) {
    reflection.ClearField(&message, leaf);
    if (!change.text.empty()) reflection.AddString(&message, leaf, change.text);
    return;
  }
  switch (leaf->cpp_type()) {
    case ProtoField::CPPTYPE_STRING: return reflection.SetString(&message, leaf, change.text);
    case ProtoField::CPPTYPE_BOOL: return reflection.SetBool(&message, leaf, change.value != 0);
    case ProtoField::CPPTYPE_ENUM: return reflection.SetEnumValue(&message, leaf, static_cast<int>(change.value));
    case ProtoField::CPPTYPE_INT32: return reflection.SetInt32(&message, leaf, static_cast<int32_t>(change.value));
    case ProtoField::CPPTYPE_UINT32: return reflection.SetUInt32(&message, leaf, static_cast<uint32_t>(change.value));
    case ProtoField::CPPTYPE_INT64: return reflection.SetInt64(&message, leaf, change.value);
    default: return reflection.SetUInt64(&message, leaf, static_cast<uint64_t>(change.value));
  }
}

// Fails unless the field's list, which has `size` items, has one to change.
absl::Status CheckHasItem(const PlanField& field, uint32_t size) {
  if (field.item.value_or(0) < size) return absl::OkStatus();
  const std::string list(field.list()->name());
  if (size == 0) return absl::InvalidArgumentError("it has no " + list);
  const std::string others = size == 1 ? "" : absl::StrCat(" to ", list, ".", size - 1);
  return absl::InvalidArgumentError(absl::StrCat("it has only ", list, ".0", others));
}

// Applies `change` to `message`, to which the first `depth` parts of the field's path lead.
absl::Status SetBelow(const Override& change, size_t depth, google::protobuf::Message& message) {
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  const ProtoField* const next = change.field.path[depth];
  if (next == change.field.leaf()) {
    SetLeaf(change, message);
    return absl::OkStatus();
  }
  if (!next->is_repeated()) return SetBelow(change, depth + 1, *reflection.MutableMessage(&message, next));
  const auto size = static_cast<uint32_t>(reflection.FieldSize(message, next));
  absl::Status status = CheckHasItem(change.field, size);
  for (uint32_t i = 0; i < size; ++i) {
    if (change.field.item.value_or(i) != i) continue;
    status.Update(SetBelow(change, depth + 1, *reflection.MutableRepeatedMessage(&message, next, static_cast<int>(i))));
  }
  return status;
}

bool SetsClients(const Override& change) { return change.field.name() == "clients"; }

void SetClients(uint32_t clients, v1::Plan& plan) {
  for (v1::Workload& workload : *plan.mutable_workload()) {
    if (workload.clients() == plan.clients()) workload.set_clients(clients);
  }
  plan.set_clients(clients);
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

std::string PlanField::name() const {
  std::vector<std::string> words = parts();
  if (item.has_value()) words.insert(words.begin() + (absl::c_find(path, list()) - path.begin()) + 1, std::to_string(*item));
  if (MayOmitGroup(*this)) words.erase(words.begin());
  return absl::StrJoin(words, ".");
}

std::vector<std::string> PlanField::parts() const {
  std::vector<std::string> words;
  words.reserve(path.size());
  for (const ProtoField* const step : path) words.emplace_back(absl::StripSuffix(step->name(), "_ns"));
  if (inverted) words.back() = std::string(absl::StripPrefix(words.back(), "no_"));
  return words;
}

const ProtoField* PlanField::list() const {
  const auto found = absl::c_find_if(path, [this](const ProtoField* step) { return step->is_repeated() && step != leaf(); });
  return found == path.end() ? nullptr : *found;
}

bool PlanField::is_knob() const { return path.size() == 2 && IsKnobGroup(path[0]); }
bool PlanField::is_duration() const { return absl::EndsWith(leaf()->name(), "_ns"); }

std::vector<PlanField> AllPlanFields() {
  std::vector<PlanField> fields;
  AppendPlanFields(*v1::Plan::descriptor(), {}, fields);
  return fields;
}

bool Replaces(const Override& later, const Override& earlier) {
  const bool covers_items = !later.field.item.has_value() || later.field.item == earlier.field.item;
  return covers_items && (later.field.path == earlier.field.path || (ChoosesArrivals(later) && ChoosesArrivals(earlier)));
}

absl::Status ApplyOverrides(const std::vector<Override>& overrides, v1::Plan& plan) {
  if (overrides.empty()) return absl::OkStatus();
  // The number of clients comes first, so that it does not undo an override of a workload's clients.
  for (const Override& change : overrides) {
    if (SetsClients(change)) SetClients(static_cast<uint32_t>(change.value), plan);
  }
  absl::Status status;
  for (const Override& change : overrides) status.Update(SetBelow(change, 0, plan));
  plan.clear_trace_hash();
  if (status.ok()) status = ValidatePlan(plan);
  if (!plan.full_strength()) return status;
  const std::vector<IdleField> idle = IdleFieldsOf(plan);
  for (const Override& change : overrides) status.Update(CheckEffect(change.field, idle, plan));
  return status;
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
