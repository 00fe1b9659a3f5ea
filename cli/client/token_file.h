// TokenFile: the token of a command's session, for taking it over when the command is started again after it was killed.
//
// The file is locked (flock) for as long as this object lives. What this process starts inherits the open file and so the lock:
// whoever gets it knows that the process which used the session is gone, and all that worked under it. Many programs close
// inherited files, and a copy of the file has no lock, so a command also inherits a variable that marks it as a user of the
// token.
//
// All that is known only of one file on one running machine. A second line therefore names the file and the machine's boot, and
// the token of a copy, or of an earlier boot, takes over nothing.
#ifndef BRAMAH_CLI_CLIENT_TOKEN_FILE_H_
#define BRAMAH_CLI_CLIENT_TOKEN_FILE_H_

#include <sys/types.h>

#include <optional>
#include <string>

#include "bramah/internal/client/session_token.h"
#include "core/base/time.h"
#include "net_real/base/failure.h"

namespace bramah::cli {

class TokenFile {
 public:
  static constexpr Duration kPatience = 1 * kSecond;  // so long a process that was killed may take to end

  TokenFile() = default;
  TokenFile(const TokenFile&) = delete;
  TokenFile& operator=(const TokenFile&) = delete;
  ~TokenFile();

  // Locks the file, creating it if there is none, and reads it; nobody else may read it from now on. Exit 75 if a process still
  // has it locked or has the token's mark after `patience`, 65 if it holds something else, 77 if it is another user's, 74 if it
  // cannot be used. REQUIRES: not open.
  std::optional<net_real::Failure> Open(const std::string& path, Duration patience = kPatience);
  // What the file held when it was opened: of a process that is certainly gone.
  const std::optional<SessionToken>& former() const { return former_; }
  // What it means that the cell does not let this user end the session that the file names.
  net_real::Failure Refused() const;
  // From now on it holds `token`, on the disk.
  std::optional<net_real::Failure> Keep(const SessionToken& token);
  // Returns the name of the environment variable that marks the users of the kept token; empty if none is kept.
  const std::string& mark() const { return mark_; }
  // Returns the descriptor that keeps the file locked, or -1 if it is not open.
  int descriptor() const { return fd_; }
  // The session that Keep named is over, and the file free. What others have left stays.
  void Clear();

 private:
  void HandOn();
  net_real::Failure InUse(pid_t user) const;
  std::optional<net_real::Failure> Unusable(const std::string& what, int error) const;

  std::string path_;
  int fd_ = -1;
  std::string origin_;  // the second line of this file; empty if the boot is unknown
  std::string mark_;
  std::optional<SessionToken> former_;
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_CLIENT_TOKEN_FILE_H_
