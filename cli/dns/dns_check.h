// bramah dns check: lists the bad lines of a zone, or of a local file before it is put.
#ifndef BRAMAH_CLI_DNS_DNS_CHECK_H_
#define BRAMAH_CLI_DNS_DNS_CHECK_H_

#include <string>

#include "absl/strings/str_cat.h"
#include "services/dns/zone/records.h"
#include "ui/terminal/context.h"
#include "ui/terminal/text.h"

namespace bramah::cli {

// What the arguments name.
struct DnsSource {
  dns::Name zone;
  std::string cell;
  std::string directory;  // a whole path

  std::string PathOf(const std::string& below) const {
    return absl::StrCat(directory, directory.ends_with('/') ? "" : "/", below);
  }
};

// "FILE:LINE", or "FILE" for line 0.
inline std::string PlaceOfLine(const std::string& file, size_t line) {
  return absl::StrCat(Escaped(file), line == 0 ? "" : absl::StrCat(":", line));
}

// Both print what they find, and return the exit code.
int CheckDnsFiles(const Context& context, const DnsSource& source);
// `file`: "-" for standard input. `below`: its future path below the zone's directory.
int CheckLocalDnsFile(const Context& context, const dns::Name& zone, const std::string& file, const std::string& below);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_DNS_DNS_CHECK_H_
