// Finds out what the ACL files of a cell allow the caller. The results are advice for people: the cell enforces the rights.
#ifndef BRAMAH_CLI_CLIENT_ACL_READER_H_
#define BRAMAH_CLI_CLIENT_ACL_READER_H_

#include <string>
#include <utility>

#include "bramah/client.h"

namespace bramah::cli {

// What an ACL means for the caller.
enum class Listing {
  kListed,   // It lists the caller, or is 'everyone'.
  kOthers,   // It lists only others.
  kEmpty,    // Its file lists nobody.
  kMissing,  // It has no file.
  kNobody,   // It is 'nobody', which never has a file.
  kUnknown,  // The caller cannot read its file.
};

// Each `path` is within the cell, such as "/acl/staff", and each `acl` is a name, such as "staff". Borrows the session.
class AclReader {
 public:
  AclReader(Session& session, std::string cell, std::string principal)
      : session_(session), cell_(std::move(cell)), principal_(std::move(principal)) {}

  const std::string& principal() const { return principal_; }
  // These return global names, such as "/ls/local/acl/staff".
  std::string NameOf(const std::string& path) const;
  std::string NameOfList(const std::string& acl) const { return NameOf("/acl/" + acl); }

  Listing Read(const std::string& acl) const;
  absl::StatusOr<Stat> GetStat(const std::string& path) const { return session_.GetStat(NameOf(path)); }
  bool Exists(const std::string& path) const;
  bool MayWrite(const std::string& path) const;
  bool MayChangeAcl(const std::string& path) const;

 private:
  Session& session_;
  const std::string cell_;
  const std::string principal_;
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_CLIENT_ACL_READER_H_
