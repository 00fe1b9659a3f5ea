// NameHistory: every answer that a simulated name may have had, and when. It judges what a server says.
//
//   dns.was_true  the answer is one that somebody has begun to write
//   dns.age       it was not replaced before the oldest moment that the server may show
#ifndef BRAMAH_CLI_DNS_TESTING_HISTORY_H_
#define BRAMAH_CLI_DNS_TESTING_HISTORY_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace bramah::dns {

// An answer is NXDOMAIN, NODATA, or addresses in one text. Each name begins with NXDOMAIN.
class NameHistory {
 public:
  using Moment = uint64_t;

  // Later than all before it, in whichever process.
  Moment Now() { return ++now_; }

  // A change is about to be sent. Unless Done follows, it may take effect at any time, or never. Returns its number.
  size_t Begin(const std::string& name, const std::string& answer);
  void Done(const std::string& name, size_t change);

  // The checker's id and what is wrong; empty if `name` may have had that answer at `oldest` or later.
  std::string Judge(const std::string& name, const std::string& answer, Moment oldest);

 private:
  struct Change {
    std::string answer;
    Moment begun = 0;
    std::optional<Moment> done = {};
    std::optional<Moment> replaced = {};  // surely
  };

  std::vector<Change>& ChangesOf(const std::string& name);

  std::map<std::string, std::vector<Change>> changes_;
  Moment now_ = 0;
};

}  // namespace bramah::dns

#endif  // BRAMAH_CLI_DNS_TESTING_HISTORY_H_
