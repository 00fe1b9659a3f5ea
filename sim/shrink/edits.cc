#include "sim/shrink/edits.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "google/protobuf/descriptor.h"
#include "google/protobuf/message.h"
#include "sim/plan/regions.h"

namespace bramah::sim {
namespace {

namespace pb = google::protobuf;

// The fields whose text names processes.
constexpr std::array<std::string_view, 7> kNamingFields = {"process", "client", "of", "from", "to", "core", "state"};

// No edit clears these. They say what an item is, or their zero means something else than "less", or a step of its own reduces
// them. Every other field of plan.proto is cleared, also a new one.
constexpr std::string_view kFieldsThatStay[] = {
    "Plan.version",         "Plan.comment",         "Plan.seed",         "Plan.duration_ns",
    "Plan.replicas",        "Plan.clients",         "Plan.founders",     "Plan.trace_hash",
    "Plan.full_strength",   "Plan.expect_checker",  "Plan.network",      "Plan.disk",
    "Network.delay_min_ns", "Network.delay_max_ns", "Disk.write_min_ns", "Disk.write_max_ns",
    "Disk.sync_min_ns",     "Disk.sync_max_ns",     "Fault.kind",        "Fault.for_ns",
    "Fault.process",        "Fault.from",           "Fault.to",          "Fault.input",
    "Operation.kind",       "Operation.client",     "Operation.path",    "Fault.at_ns",
    "Operation.at_ns",      "Program.kind",         "Program.client",    "Region.name",
    "Region.process",       "Operation.request",    "Plan.needs_service",
};

template <class T>
void Keep(google::protobuf::RepeatedPtrField<T>* list, const std::vector<int>& kept) {
  google::protobuf::RepeatedPtrField<T> rest;
  for (const int i : kept) rest.Add()->Swap(list->Mutable(i));
  list->Swap(&rest);
}

// The new numbers of the processes whose names start with one of `letters`; others and groups keep their names.
class Renaming {
 public:
  Renaming(std::string_view letters, const std::vector<uint32_t>& kept) : letters_(letters), kept_(kept) {}

  // Returns how many of the processes 1 .. `count` are kept.
  uint32_t KeptOfFirst(uint32_t count) const { return static_cast<uint32_t>(absl::c_upper_bound(kept_, count) - kept_.begin()); }
  // Returns 0 if the process is gone.
  uint32_t NumberOf(uint32_t number) const { return absl::c_binary_search(kept_, number) ? KeptOfFirst(number) : 0; }

  // Renames at any depth. Lists lose the names that are gone. Returns false if a field is left without a process.
  bool Rename(pb::Message& item) const {
    const pb::Reflection& reflection = *item.GetReflection();
    std::vector<const pb::FieldDescriptor*> fields;
    reflection.ListFields(item, &fields);
    return absl::c_all_of(fields, [&](const pb::FieldDescriptor* field) {
      if (field->message_type() != nullptr) return field->is_repeated() || Rename(*reflection.MutableMessage(&item, field));
      if (field->cpp_type() != pb::FieldDescriptor::CPPTYPE_STRING || !absl::c_linear_search(kNamingFields, field->name()))
        return true;
      if (field->is_repeated()) return RenameList(item, *field);
      const std::optional<std::string> text = Renamed(reflection.GetString(item, field));
      reflection.SetString(&item, field, text.value_or(""));
      return text.has_value();
    });
  }

 private:
  // Renames each word of `text` that is a name. Returns nothing if one of them is gone.
  std::optional<std::string> Renamed(std::string_view text) const {
    std::string renamed;
    while (!text.empty()) {
      const size_t length = static_cast<size_t>(absl::c_find_if_not(text, absl::ascii_isalnum) - text.begin());
      std::string word(text.substr(0, std::max<size_t>(1, length)));
      text.remove_prefix(word.size());
      uint32_t number = 0;
      if (letters_.find(word[0]) != std::string_view::npos && absl::SimpleAtoi(word.substr(1), &number)) {
        if (NumberOf(number) == 0) return std::nullopt;
        word = absl::StrCat(word.substr(0, 1), NumberOf(number));
      }
      renamed += word;
    }
    return renamed;
  }

  bool RenameList(pb::Message& item, const pb::FieldDescriptor& field) const {
    const pb::Reflection& reflection = *item.GetReflection();
    std::vector<std::string> rest;
    for (int i = 0; i < reflection.FieldSize(item, &field); ++i) {
      if (std::optional<std::string> name = Renamed(reflection.GetRepeatedString(item, &field, i))) rest.push_back(*name);
    }
    reflection.ClearField(&item, &field);
    for (const std::string& name : rest) reflection.AddString(&item, &field, name);
    return !rest.empty();
  }

  std::string_view letters_;
  const std::vector<uint32_t>& kept_;
};

pb::Message& ItemOf(v1::Plan& plan, const pb::FieldDescriptor& list, int index) {
  return *plan.GetReflection()->MutableRepeatedMessage(&plan, &list, index);
}

void KeepInList(v1::Plan& plan, const pb::FieldDescriptor& list, const std::vector<int>& kept) {
  const pb::Reflection& reflection = *plan.GetReflection();
  int count = 0;
  for (const int i : kept) reflection.SwapElements(&plan, &list, count++, i);
  while (reflection.FieldSize(plan, &list) > count) reflection.RemoveLast(&plan, &list);
}

v1::Plan KeepProcesses(v1::Plan plan, const Renaming& renaming) {
  for (const pb::FieldDescriptor* list : ListsOfPlan()) {
    std::vector<int> kept;
    for (int i = 0; i < plan.GetReflection()->FieldSize(plan, list); ++i) {
      if (renaming.Rename(ItemOf(plan, *list, i))) kept.push_back(i);
    }
    KeepInList(plan, *list, kept);
  }
  return plan;
}

// Operations name replicas by their numbers. Returns false if the operation has lost its purpose.
bool RenumberReplicas(const Renaming& renaming, v1::Operation& operation) {
  operation.set_joins(renaming.NumberOf(operation.joins()));
  operation.set_leaves(renaming.NumberOf(operation.leaves()));
  operation.set_moves(renaming.NumberOf(operation.moves()));
  operation.set_in_pod(operation.joins() == 0 ? 0 : renaming.NumberOf(operation.in_pod()));
  operation.set_successor(renaming.NumberOf(operation.successor()));
  const std::vector<uint32_t> listed(operation.listed().begin(), operation.listed().end());
  operation.clear_listed();
  for (const uint32_t number : listed) {
    if (renaming.NumberOf(number) != 0) operation.add_listed(renaming.NumberOf(number));
  }
  return operation.kind() != v1::Operation::CHANGE_MEMBERS || operation.joins() + operation.leaves() + operation.moves() > 0;
}

// A time that reads well: a few digits, close to `time` and not later.
Time Round(Time time, Duration unit) { return time / unit * unit; }

template <class Item>
void RoundTimes(Item* item, Duration unit) {
  item->set_at_ns(Round(item->at_ns(), unit));
}

// Finds a part of a plan. Earlier edits leave every item in its place.
using PartOfPlan = std::function<pb::Message&(v1::Plan&)>;

// Adds an edit that clears it for each field that `part` has set, and then edits for the fields within that field. The lists of a
// plan are left to KeepItems.
void AddClearingEdits(const pb::Message& part, const PartOfPlan& find, std::vector<Edit>* edits) {
  std::vector<const pb::FieldDescriptor*> fields;
  part.GetReflection()->ListFields(part, &fields);
  for (const pb::FieldDescriptor* field : fields) {
    if (field->is_repeated() && field->message_type() != nullptr) continue;
    if (!absl::c_linear_search(kFieldsThatStay, absl::StrCat(part.GetDescriptor()->name(), ".", field->name()))) {
      edits->push_back([find, field](v1::Plan& plan) {
        pb::Message& found = find(plan);
        found.GetReflection()->ClearField(&found, field);
      });
    }
    if (field->message_type() == nullptr) continue;
    std::vector<Edit> inner;
    const auto find_inner = [find, field](v1::Plan& plan) -> pb::Message& {
      pb::Message& found = find(plan);
      return *found.GetReflection()->MutableMessage(&found, field);
    };
    AddClearingEdits(part.GetReflection()->GetMessage(part, field), find_inner, &inner);
    for (const Edit& edit : inner) {
      edits->push_back([find, field, edit](v1::Plan& plan) {
        const pb::Message& found = find(plan);
        if (found.GetReflection()->HasField(found, field)) edit(plan);
      });
    }
  }
}

void AddFaultEdits(const v1::Plan& plan, int i, std::vector<Edit>* edits) {
  const v1::Fault& fault = plan.fault(i);
  for (const int64_t divisor : {16, 4, 2}) {
    edits->push_back([i, divisor](v1::Plan& p) {
      if (p.fault(i).for_ns() >= divisor) p.mutable_fault(i)->set_for_ns(p.fault(i).for_ns() / divisor);
    });
  }
  for (int name = 0; name < fault.process_size() && fault.process_size() > 1; ++name) {
    edits->push_back([i, who = fault.process(name)](v1::Plan& p) {
      auto* names = p.mutable_fault(i)->mutable_process();
      if (names->size() > 1) names->erase(std::remove(names->begin(), names->end(), who), names->end());
    });
  }
  for (const Duration unit : {kSecond, 100 * kMillisecond, 10 * kMillisecond, kMillisecond}) {
    edits->push_back([i, unit](v1::Plan& p) { RoundTimes(p.mutable_fault(i), unit); });
    edits->push_back([i, unit](v1::Plan& p) {
      const Duration time = Round(p.fault(i).for_ns(), unit);
      if (time > 0) p.mutable_fault(i)->set_for_ns(time);
    });
  }
}

void AddOperationEdits(int i, std::vector<Edit>* edits) {
  edits->push_back([i](v1::Plan& p) { p.mutable_operation(i)->set_hold_ns(p.operation(i).hold_ns() / 4); });
  for (const Duration unit : {kSecond, 100 * kMillisecond, 10 * kMillisecond, kMillisecond}) {
    edits->push_back([i, unit](v1::Plan& p) { RoundTimes(p.mutable_operation(i), unit); });
    edits->push_back([i, unit](v1::Plan& p) {
      const Duration time = Round(p.operation(i).hold_ns(), unit);
      if (time > 0) p.mutable_operation(i)->set_hold_ns(time);
    });
  }
}

// The edit finds the link by its regions, because earlier edits may have removed others.
Edit LinkRemoval(const v1::Link& link) {
  return [link](v1::Plan& plan) {
    const auto is_it = [&link](const v1::Link& each) { return each.from() == link.from() && each.to() == link.to(); };
    auto& links = *plan.mutable_network()->mutable_link();
    links.erase(std::remove_if(links.begin(), links.end(), is_it), links.end());
  };
}

}  // namespace

std::vector<const pb::FieldDescriptor*> ListsOfPlan() {
  std::vector<const pb::FieldDescriptor*> lists;
  for (int i = 0; i < v1::Plan::descriptor()->field_count(); ++i) {
    const pb::FieldDescriptor* const field = v1::Plan::descriptor()->field(i);
    if (field->is_repeated() && field->message_type() != nullptr) lists.push_back(field);
  }
  return lists;
}

v1::Plan KeepItems(const v1::Plan& plan, const pb::FieldDescriptor& list, const std::vector<int>& kept) {
  v1::Plan out = plan;
  KeepInList(out, list, kept);
  FitRegions(out);
  return out;
}

v1::Plan KeepReplicas(const v1::Plan& plan, const std::vector<uint32_t>& kept) {
  const Renaming renaming("rs", kept);
  v1::Plan out = KeepProcesses(plan, renaming);
  out.set_replicas(static_cast<uint32_t>(kept.size()));
  const uint32_t founders = renaming.KeptOfFirst(plan.founders());
  out.set_founders(founders == out.replicas() ? 0 : founders);
  std::vector<int> operations;
  for (int i = 0; i < out.operation_size(); ++i) {
    if (RenumberReplicas(renaming, *out.mutable_operation(i))) operations.push_back(i);
  }
  Keep(out.mutable_operation(), operations);
  FitRegions(out);
  return out;
}

v1::Plan KeepClients(const v1::Plan& plan, const std::vector<uint32_t>& kept) {
  const Renaming renaming("c", kept);
  v1::Plan out = KeepProcesses(plan, renaming);
  out.set_clients(static_cast<uint32_t>(kept.size()));
  out.set_proxies(renaming.KeptOfFirst(plan.proxies()));
  // Without any operator, everyone would be one.
  out.set_operators(std::max(std::min(plan.operators(), 1U), renaming.KeptOfFirst(plan.operators())));
  if (const uint32_t superuser = plan.knobs().zk_superuser()) out.mutable_knobs()->set_zk_superuser(renaming.NumberOf(superuser));
  FitRegions(out);
  return out;
}

v1::Plan CutAfter(const v1::Plan& plan, Time end) {
  v1::Plan out = plan;
  out.set_duration_ns(std::min<Time>(plan.duration_ns(), end));
  std::vector<int> faults;
  for (int i = 0; i < plan.fault_size(); ++i) {
    if (plan.fault(i).has_on() || plan.fault(i).at_ns() <= end) faults.push_back(i);
  }
  std::vector<int> operations;
  for (int i = 0; i < plan.operation_size(); ++i) {
    if (plan.operation(i).at_ns() <= end) operations.push_back(i);
  }
  Keep(out.mutable_fault(), faults);
  Keep(out.mutable_operation(), operations);
  return out;
}

v1::Plan MoveEarlier(const v1::Plan& plan, Time from, Duration by) {
  v1::Plan out = plan;
  const auto moved = [from, by](Time time) { return time >= from ? std::max<Time>(0, time - by) : time; };
  const auto move = [&moved](auto& item) {
    item.has_on() ? item.mutable_on()->set_since_ns(moved(item.on().since_ns())) : item.set_at_ns(moved(item.at_ns()));
  };
  for (v1::Fault& fault : *out.mutable_fault()) move(fault);
  for (v1::Operation& operation : *out.mutable_operation()) move(operation);
  out.set_duration_ns(std::max<Time>(0, plan.duration_ns() - by));
  return out;
}

std::vector<Time> PlannedTimes(const v1::Plan& plan) {
  std::vector<Time> times;
  for (const v1::Fault& fault : plan.fault()) {
    if (!fault.has_on()) times.push_back(fault.at_ns());
  }
  for (const v1::Operation& operation : plan.operation()) times.push_back(operation.at_ns());
  std::sort(times.begin(), times.end());
  times.erase(std::unique(times.begin(), times.end()), times.end());
  return times;
}

std::vector<Edit> WeatherEdits() {
  return {
      [](v1::Plan& p) {
        p.mutable_network()->set_loss_ppm(0);
        p.mutable_network()->set_duplicate_ppm(0);
        p.mutable_network()->set_late_ppm(0);
        p.mutable_network()->set_late_max_ns(0);
        p.mutable_network()->set_break_ppm(0);
      },
      [](v1::Plan& p) { p.mutable_network()->set_delay_max_ns(p.network().delay_min_ns()); },
      [](v1::Plan& p) { p.mutable_disk()->set_write_max_ns(p.disk().write_min_ns()); },
      [](v1::Plan& p) { p.mutable_disk()->set_sync_max_ns(p.disk().sync_min_ns()); },
  };
}

std::vector<Edit> SettingEdits(const v1::Plan& plan, bool knobs) {
  v1::Plan settings = plan;
  if (!knobs) settings.clear_knobs();
  std::vector<Edit> edits;
  AddClearingEdits(
      settings, [](v1::Plan& p) -> pb::Message& { return p; }, &edits);
  for (const v1::Link& link : plan.network().link()) edits.push_back(LinkRemoval(link));
  return edits;
}

std::vector<Edit> DetailEdits(const v1::Plan& plan) {
  std::vector<Edit> edits;
  for (const pb::FieldDescriptor* list : ListsOfPlan()) {
    // A changed expectation would fail for another reason, and the others have one value each.
    const int number = list->number();
    if (number == v1::Plan::kExpectFieldNumber || number == v1::Plan::kClockFieldNumber ||
        number == v1::Plan::kReleaseFieldNumber)
      continue;
    for (int i = 0; i < plan.GetReflection()->FieldSize(plan, list); ++i) {
      const auto find = [list, i](v1::Plan& p) -> pb::Message& { return ItemOf(p, *list, i); };
      AddClearingEdits(plan.GetReflection()->GetRepeatedMessage(plan, list, i), find, &edits);
    }
  }
  for (int i = 0; i < plan.fault_size(); ++i) AddFaultEdits(plan, i, &edits);
  for (int i = 0; i < plan.operation_size(); ++i) AddOperationEdits(i, &edits);
  return edits;
}

}  // namespace bramah::sim
