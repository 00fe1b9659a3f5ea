// SessionToken: what a program must keep to take over its session when it is started again after it was killed: the session's id
// and the nonce with which it was created.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_SESSION_TOKEN_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_SESSION_TOKEN_H_

#include <cstdint>
#include <optional>
#include <string>

namespace bramah {

struct SessionToken {
  uint64_t session = 0;
  uint64_t nonce_high = 0;
  uint64_t nonce_low = 0;
  friend bool operator==(const SessionToken&, const SessionToken&) = default;
};

// FormatToken returns one line of text with its end. ParseToken returns nothing for text that FormatToken does not make.
std::string FormatToken(const SessionToken& token);
std::optional<SessionToken> ParseToken(const std::string& text);
// The same of what a program has passed on: perhaps without the end of the line or with the second line of a token file,
// perhaps as "id-nonce-nonce", which the library once wrote.
std::optional<SessionToken> ParsePassedToken(const std::string& text);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_SESSION_TOKEN_H_
