// Zone: the records of all files, by name.
#ifndef BRAMAH_SERVICES_DNS_ZONE_ZONE_H_
#define BRAMAH_SERVICES_DNS_ZONE_ZONE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "services/dns/zone/name.h"
#include "services/dns/zone/records.h"

namespace bramah::dns {

class Zone {
 public:
  // It has an SOA and an NS record at `apex`.
  explicit Zone(Name apex);

  // Replaces what the file or directory at `path` contributes. If it has bad lines, returns them and keeps its earlier records.
  std::vector<BadLine> Put(const std::string& path, std::string_view contents);
  void Remove(const std::string& path);
  // A file that has bad lines loses its earlier records.
  void DropEarlierRecords(const std::string& path);

  // Whether there is a file, a directory or a record at or below `name`.
  bool Exists(const Name& name) const;
  // Whether a file with bad lines, and without earlier records, may be meant to define `name`.
  bool IsInDoubt(const Name& name) const;
  size_t bad_files() const { return bad_.size(); }
  // The distinct records of that name and type, ordered by their data. ANY stands for one type that the name has. A name that has
  // nothing but CNAMEs, of several files, gives one of them for every type. Valid until the next change.
  std::vector<const Record*> Find(const Name& name, uint16_t type) const;

  const Name& apex() const { return apex_; }
  const Record& soa() const { return soa_; }

 private:
  bool HasRecords(const std::string& path) const;

  Name apex_;
  Record soa_;
  std::map<std::pair<Name, std::string>, std::vector<Record>> records_;  // by owner and path
  std::map<std::string, std::vector<Name>> owners_;                      // by path
  std::map<std::string, std::optional<Name>> bad_;  // by path; with its origin if it has no earlier records
};

}  // namespace bramah::dns

#endif  // BRAMAH_SERVICES_DNS_ZONE_ZONE_H_
