// The records that a file of the cell stands for [Chubby §4.3]. The syntax is in docs/dns.md.
#ifndef BRAMAH_SERVICES_DNS_ZONE_RECORDS_H_
#define BRAMAH_SERVICES_DNS_ZONE_RECORDS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/problem.h"
#include "services/dns/zone/name.h"

namespace bramah::dns {

// Of a record that names no TTL, and of negative responses. In seconds.
inline constexpr uint32_t kDefaultTtl = 5;

struct Record {
  Name owner;
  uint16_t type = 0;
  uint32_t ttl = kDefaultTtl;
  std::string data;  // as in a message, uncompressed
};

struct BadLine {
  size_t line = 0;  // from 1; 0: the name of the file
  Problem problem;
};

struct RecordFile {
  std::optional<Name> origin;   // none: its path is no domain name
  std::vector<Record> records;  // at or below `origin`; none if there is a problem
  std::vector<BadLine> problems;
};

// `path`: of a file or directory below the zone's directory, such as "shop/web". Takes any bytes.
RecordFile ParseRecordFile(const Name& zone, std::string_view path, std::string_view contents);

}  // namespace bramah::dns

#endif  // BRAMAH_SERVICES_DNS_ZONE_RECORDS_H_
