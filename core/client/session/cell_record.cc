#include "core/client/session/cell_record.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace bramah::client {

v1::CellRecord CellOf(const v1::Hello& hello) {
  v1::CellRecord cell = CellOf(hello.cell(), hello.cell_id(), Epoch());
  cell.set_incarnation(hello.incarnation());
  return cell;
}

v1::CellRecord CellOf(const std::string& name, uint64_t id, Epoch epoch) {
  v1::CellRecord cell;
  cell.set_name(name);
  cell.set_id(id);
  cell.set_incarnation(static_cast<uint32_t>(epoch.value() >> 48));
  return cell;
}

std::string WhyForeign(const v1::CellRecord& record, const v1::CellRecord& met) {
  constexpr char kRemedy[] = "; correct the endpoints, or restart this process to use that cell";
  if (record.name().empty()) return "";
  if (met.name() != record.name()) {
    return absl::StrCat("it belongs to cell '", met.name(), "', but this process has used '", record.name(), "'", kRemedy);
  }
  if (met.incarnation() == 0 || met.incarnation() > record.incarnation()) return "";
  const bool other_id = met.id() != 0 && record.id() != 0 && met.id() != record.id();
  if (!other_id && met.incarnation() == record.incarnation()) return "";
  return absl::StrCat("it belongs to another cell of the same name, not to the one that this process has used", kRemedy);
}

bool Adopt(const v1::CellRecord& met, v1::CellRecord& record) {
  if (!WhyForeign(record, met).empty()) return false;
  record.set_name(met.name());
  if (record.id() == 0 || met.incarnation() > record.incarnation()) record.set_id(met.id());
  record.set_incarnation(std::max(record.incarnation(), met.incarnation()));
  if (!met.members().empty()) *record.mutable_members() = met.members();
  return true;
}

}  // namespace bramah::client
