#include "services/dns/zone/zone.h"

#include <algorithm>
#include <tuple>

#include "services/dns/zone/ldns_ptr.h"

namespace bramah::dns {
namespace {

// No secondary server reads the serial and the three times, since there are no transfers.
std::string SoaData(const std::string& server, const std::string& mailbox) {
  std::string data = server + mailbox;
  for (const uint32_t number : {1U, 3'600U, 600U, 86'400U, kDefaultTtl}) {
    data.append(sizeof number, '\0');
    ldns_write_uint32(&data[data.size() - sizeof number], number);
  }
  return data;
}

}  // namespace

Zone::Zone(Name apex) : apex_(std::move(apex)) {
  const std::string server = apex_.Child("ns").value_or(apex_).Wire();
  soa_ = {apex_, LDNS_RR_TYPE_SOA, kDefaultTtl, SoaData(server, apex_.Child("hostmaster").value_or(apex_).Wire())};
  records_[{apex_, ""}] = {soa_, {apex_, LDNS_RR_TYPE_NS, kDefaultTtl, server}};
}

std::vector<BadLine> Zone::Put(const std::string& path, std::string_view contents) {
  RecordFile file = ParseRecordFile(apex_, path, contents);
  if (!file.problems.empty()) {
    bad_[path] = HasRecords(path) ? std::nullopt : file.origin;
    return std::move(file.problems);
  }
  Remove(path);
  const auto records_of = [&](const Name& owner) -> std::vector<Record>& {
    const auto [entry, added] = records_.try_emplace({owner, path});
    if (added) owners_[path].push_back(owner);
    return entry->second;
  };
  if (file.origin.has_value()) records_of(*file.origin);
  for (Record& record : file.records) records_of(record.owner).push_back(std::move(record));
  return {};
}

void Zone::Remove(const std::string& path) {
  bad_.erase(path);
  const auto file = owners_.extract(path);
  if (file.empty()) return;
  for (const Name& owner : file.mapped()) records_.erase({owner, path});
}

void Zone::DropEarlierRecords(const std::string& path) {
  if (!bad_.contains(path)) return;
  Remove(path);
  bad_[path] = ParseRecordFile(apex_, path, "").origin;
}

bool Zone::HasRecords(const std::string& path) const {
  const auto file = owners_.find(path);
  const auto owns_records = [&](const Name& owner) { return !records_.at({owner, path}).empty(); };
  return file != owners_.end() && std::ranges::any_of(file->second, owns_records);
}

bool Zone::IsInDoubt(const Name& name) const {
  return std::ranges::any_of(bad_, [&name](const auto& file) { return file.second && name.IsAtOrBelow(*file.second); });
}

bool Zone::Exists(const Name& name) const {
  const auto next = records_.lower_bound({name, ""});
  return next != records_.end() && next->first.first.IsAtOrBelow(name);
}

std::vector<const Record*> Zone::Find(const Name& name, uint16_t type) const {
  std::vector<const Record*> found;
  for (auto file = records_.lower_bound({name, ""}); file != records_.end() && file->first.first == name; ++file) {
    for (const Record& record : file->second) found.push_back(&record);
  }
  const auto is_alias = [](const Record* record) { return record->type == LDNS_RR_TYPE_CNAME; };
  if (found.empty()) return found;
  if (std::ranges::all_of(found, is_alias)) return {found.front()};
  std::erase_if(found, is_alias);
  if (type == LDNS_RR_TYPE_ANY) type = found.front()->type;
  std::erase_if(found, [type](const Record* record) { return record->type != type; });
  std::ranges::sort(found, {}, [](const Record* record) { return std::tie(record->data, record->ttl); });
  const auto same = [](const Record* one, const Record* other) { return one->data == other->data; };
  found.erase(std::unique(found.begin(), found.end(), same), found.end());
  return found;
}

}  // namespace bramah::dns
