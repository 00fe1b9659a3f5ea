// UsersFile: the users and passwords of DIGEST-MD5, from lines of the form NAME:PASSWORD. No message quotes the file.
#ifndef BRAMAH_NET_REAL_SASL_USERS_FILE_H_
#define BRAMAH_NET_REAL_SASL_USERS_FILE_H_

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "net_real/base/failure.h"

namespace bramah::net_real {

using SaslUsers = std::map<std::string, std::string, std::less<>>;  // name -> password

// Parses `text`, the decoded contents of `path`. Skips empty lines, lines that begin with '#', and white space around names and
// passwords. Fails with exit 78 at the first bad line, or if there is no user; `users` is then unchanged.
std::optional<Failure> ParseSaslUsers(const std::string& path, std::string_view text, SaslUsers* users);

class UsersFile {
 public:
  explicit UsersFile(std::string path) : path_(std::move(path)) {}

  // Reads the file. Fails with exit 78, and then keeps the earlier users.
  std::optional<Failure> Read();
  // Calls Read if the path names a regular file that has changed since the last attempt, or one that has vanished.
  std::optional<Failure> Refresh();

  const SaslUsers& users() const { return users_; }

 private:
  using Version = std::array<int64_t, 4>;  // inode, size and time of change; zeros: not a regular file
  Version CurrentVersion() const;

  const std::string path_;
  Version version_ = {};
  SaslUsers users_;
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_SASL_USERS_FILE_H_
