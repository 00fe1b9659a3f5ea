#include "cli/client/acl_reader.h"

#include "bramah/handle.h"
#include "cli/client/library.h"
#include "core/api/path.h"
#include "core/lock/acl.h"

namespace bramah::cli {

std::string AclReader::NameOf(const std::string& path) const { return FormatGlobalName(cell_, path); }

Listing AclReader::Read(const std::string& acl) const {
  if (acl == lock::kEveryone) return Listing::kListed;
  if (acl == lock::kNobody) return Listing::kNobody;
  const absl::StatusOr<File> list = session_.Read(NameOfList(acl));
  if (!list.ok()) {
    const bool missing = absl::IsNotFound(list.status()) || FailureOf(list.status()).code == "not_a_directory";
    return missing ? Listing::kMissing : Listing::kUnknown;
  }
  if (lock::Lists(list->contents, principal_)) return Listing::kListed;
  return list->contents.find_first_not_of(" \t\r\n") == std::string::npos ? Listing::kEmpty : Listing::kOthers;
}

bool AclReader::Exists(const std::string& path) const {
  return !absl::IsNotFound(Handle::Open(session_, NameOf(path), {.write = false}).status());
}

bool AclReader::MayWrite(const std::string& path) const { return Handle::Open(session_, NameOf(path)).ok(); }

bool AclReader::MayChangeAcl(const std::string& path) const {
  return Handle::Open(session_, NameOf(path), {.write = false, .change_acl = true}).ok();
}

}  // namespace bramah::cli
