#include "core/client/session/cell_record.h"

#include <algorithm>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"

namespace bramah::client {
namespace {

constexpr int kCellKeysMax = 64;

// A restored cell has no id before its first election.
uint64_t KeyOfCell(const v1::CellRecord& cell) { return cell.id() != 0 ? cell.id() : cell.origin() + cell.incarnation(); }

// Two restores of one backup have the same incarnation, but rising origins.
bool IsLater(const v1::CellRecord& cell, const v1::CellRecord& other) {
  return std::pair(cell.origin(), cell.incarnation()) > std::pair(other.origin(), other.incarnation());
}

bool AddCellKey(uint64_t key, google::protobuf::RepeatedField<uint64_t>& keys) {
  const bool adds = keys.size() < kCellKeysMax && !absl::c_linear_search(keys, key);
  if (adds) keys.Add(key);
  return adds;
}

std::string WhyNever(const v1::CellRecord& record, const v1::CellRecord& met) {
  constexpr char kRemedy[] = "; correct the endpoints, or restart this process to use that cell";
  if (record.name().empty()) return "";
  if (met.name() != record.name()) {
    return absl::StrCat("it belongs to cell '", met.name(), "', but this process has used '", record.name(), "'", kRemedy);
  }
  if (IsLater(met, record) && absl::c_linear_search(record.drills(), KeyOfCell(met)))
    return absl::StrCat("it belongs to a restored copy that has run beside this process's cell", kRemedy);
  if (met.incarnation() == 0 || IsLater(met, record)) return "";
  const bool other_id = met.id() != 0 && record.id() != 0 && met.id() != record.id();
  const bool other_site = met.has_site() && record.has_site() && met.site() != record.site();
  if (!other_id && !other_site && !IsLater(record, met)) return "";
  return absl::StrCat("it belongs to another cell of the same name, not to the one that this process has used", kRemedy);
}

}  // namespace

v1::CellRecord CellOf(const v1::Hello& hello) {
  v1::CellRecord cell;
  cell.set_name(hello.cell());
  cell.set_id(hello.cell_id());
  cell.set_incarnation(hello.incarnation());
  cell.set_origin(hello.origin());
  if (hello.incarnation() != 0) cell.set_site(hello.site());
  return cell;
}

v1::CellRecord CellOf(const v1::Hello& hello, uint64_t id, Epoch epoch) {
  v1::CellRecord cell = CellOf(hello);
  if (id != 0) cell.set_id(id);
  if (epoch) cell.set_incarnation(static_cast<uint32_t>(epoch.value() >> 48));
  if (epoch) cell.set_site(hello.site());
  return cell;
}

std::string WhyForeign(v1::CellRecord& record, const v1::CellRecord& met, Time now, Duration search) {
  std::string why = WhyNever(record, met);
  if (!why.empty() || record.incarnation() == 0 || !IsLater(met, record)) return why;
  if (AddCellKey(KeyOfCell(met), *record.mutable_met())) record.set_gone_at_ns(std::max(record.gone_at_ns(), now + search));
  if (now >= record.gone_at_ns()) return "";
  return "it belongs to a restored copy, which is used only when this process's cell has been away for a lease and the grace "
         "period; wait, or restart this process to use that copy";
}

bool Adopt(const v1::CellRecord& met, v1::CellRecord& record) {
  if (!WhyNever(record, met).empty()) return false;
  if (IsLater(met, record)) record.clear_met();
  record.set_name(met.name());
  if (record.id() == 0 || IsLater(met, record)) record.set_id(met.id());
  if (met.has_site()) record.set_site(met.site());
  if (IsLater(met, record)) {
    record.set_origin(met.origin());
    record.set_incarnation(met.incarnation());
  }
  if (!met.members().empty()) *record.mutable_members() = met.members();
  record.set_gone_at_ns(std::max(record.gone_at_ns(), met.gone_at_ns()));
  for (const uint64_t key : met.met()) AddCellKey(key, *record.mutable_met());
  for (const uint64_t key : met.drills()) AddCellKey(key, *record.mutable_drills());
  return true;
}

void NoteService(Time gone_at, v1::CellRecord& record) {
  record.set_gone_at_ns(std::max(record.gone_at_ns(), gone_at));
  for (const uint64_t key : record.met()) AddCellKey(key, *record.mutable_drills());
  record.clear_met();
}

}  // namespace bramah::client
