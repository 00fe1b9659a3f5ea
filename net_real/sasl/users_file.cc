#include "net_real/sasl/users_file.h"

#include <sys/stat.h>

#include <algorithm>

#include "absl/strings/ascii.h"
#include "net_real/base/input.h"
#include "net_real/base/words.h"
#include "net_real/sasl/sasl_name.h"
#include "net_real/sasl/secret_file.h"

namespace bramah::net_real {
namespace {

constexpr size_t kUsersFileBytesMax = 1 << 20;
constexpr size_t kUserFieldBytesMax = 255;

// Returns what is wrong with the line; empty: its user was added.
std::string_view AddSaslUser(const std::string& line, SaslUsers& users) {
  const size_t colon = line.find(':');
  if (colon == line.npos) return "the line has no colon";
  if (std::ranges::any_of(line, [](char c) { return c != '\t' && absl::ascii_iscntrl(static_cast<unsigned char>(c)); }))
    return "the line has a control character";
  const std::string name(Trimmed(line.substr(0, colon)));
  const std::string password(Trimmed(line.substr(colon + 1)));
  if (name.empty() || password.empty()) return "the name or the password is empty";
  if (std::max(name.size(), password.size()) > kUserFieldBytesMax) return "the name or the password is longer than 255 bytes";
  if (name.find('@') != name.npos && !IdentityOfPrincipal(name, "", {}).has_value())
    return "the name has an '@', but not the form NAME[/HOST]@REALM that an ACL needs";
  return users.emplace(name, password).second ? "" : "an earlier line has the same name";
}

}  // namespace

std::optional<Failure> ParseSaslUsers(const std::string& path, std::string_view text, SaslUsers* users) {
  const std::string remedy = "write one NAME:PASSWORD per line, each name once";
  SaslUsers parsed;
  for (size_t number = 1; !text.empty(); ++number) {
    const size_t end = std::min(text.find('\n'), text.size() - 1) + 1;
    const std::string line(Trimmed(text.substr(0, end)));
    text.remove_prefix(end);
    if (line.empty() || line[0] == '#') continue;
    if (const std::string_view wrong = AddSaslUser(line, parsed); !wrong.empty())
      return Failure{kExitConfig, "bad_configuration", path + ":" + std::to_string(number) + ": " + std::string(wrong), remedy};
  }
  if (parsed.empty()) return Failure{kExitConfig, "bad_configuration", path + " lists no user", remedy};
  *users = std::move(parsed);
  return std::nullopt;
}

std::optional<Failure> UsersFile::Read() {
  version_ = CurrentVersion();
  std::string text;
  if (std::optional<Failure> failure = ReadTextFile(path_, kUsersFileBytesMax, &text)) {
    if (version_ == Version() && path_.contains(':')) {  // it may be a password, which no message repeats
      failure->cause = "there is no such file";
      failure->remedy = "put NAME:PASSWORD into a file, and pass its path";
    }
    return Failure{kExitConfig, "bad_configuration", "--zookeeper-sasl-users: " + failure->cause, failure->remedy};
  }
  if (std::optional<Failure> failure = CheckSecretFile(path_)) return failure;
  return ParseSaslUsers(path_, text, &users_);
}

std::optional<Failure> UsersFile::Refresh() {
  const Version current = CurrentVersion();
  if (current == version_) return std::nullopt;
  if (current != Version()) return Read();
  version_ = current;  // a pipe in its place would block the reader
  return Failure{kExitConfig, "bad_configuration", path_ + " is missing or not a regular file", "restore it"};
}

UsersFile::Version UsersFile::CurrentVersion() const {
  struct stat file = {};
  if (path_ == "-" || stat(path_.c_str(), &file) != 0 || !S_ISREG(file.st_mode)) return {};
  return {static_cast<int64_t>(file.st_ino), file.st_size, file.st_ctim.tv_sec, file.st_ctim.tv_nsec};
}

}  // namespace bramah::net_real
