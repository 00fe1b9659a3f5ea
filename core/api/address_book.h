// AddressBook: at which addresses a process dials a host name, so that a resolver that is slow, down or wrong does not keep it
// from a server that it has reached before [D-121]. Both drivers use it. The handshake still decides who has answered.
#ifndef BRAMAH_CORE_API_ADDRESS_BOOK_H_
#define BRAMAH_CORE_API_ADDRESS_BOOK_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "core/wire/wire.pb.h"

namespace bramah {

class AddressBook {
 public:
  static constexpr Duration kPatience = 5 * kMillisecond;
  // Another server takes the place of the one that was reached when the name has led to it for so long.
  static constexpr Duration kSuccession = 60 * kSecond;

  // Every dial asks the resolver. Returns how long it waits for the answer: kPatience, or kNever if no address is known.
  Duration Patience(const std::string& name) const;
  // The resolver has answered, perhaps after the dial that asked. An empty answer changes nothing.
  void Resolved(const std::string& name, const std::vector<std::string>& addresses);
  // Returns what one dial tries in turn: the latest answer, beginning with each of its addresses by turns. If that lacks the
  // address that was reached, every second dial tries this address first, and the others do not try it at all. Of
  // those, one is put off if the previous dial of the process was of that kind too.
  std::vector<std::string> Choose(const std::string& name);
  // Returns the latest answer that was not empty.
  std::vector<std::string> Latest(const std::string& name) const;
  // The server `peer` has greeted from `address`.
  void Reached(Time now, const std::string& name, const std::string& address, const v1::Hello& peer);

 private:
  struct Entry {
    // Returns the number of the next dial. Skips an even number if `puts_off`, but never two in a row.
    size_t TakeTurn(bool puts_off);

    std::vector<std::string> answer;
    std::string reached;
    uint64_t server = 0;        // It stands for the cell and the member that were reached.
    Time other_since = kNever;  // Since then only other servers have greeted, from other addresses.
    size_t turn = 0;
    bool has_skipped = false;  // The latest even turn was skipped, so the next one is not.
  };

  std::map<std::string, Entry> names_;
  bool left_out_reached_ = false;  // The latest dial, of any name, did not try the address that was reached.
};

}  // namespace bramah

#endif  // BRAMAH_CORE_API_ADDRESS_BOOK_H_
