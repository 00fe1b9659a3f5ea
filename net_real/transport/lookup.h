// Lookup: the addresses of a host's name, without holding up anybody. The system's resolver may take half a minute and cannot be
// called off, so it works on a thread that nobody waits for, not even at exit; there is one per name, whoever asks meanwhile.
#ifndef BRAMAH_NET_REAL_TRANSPORT_LOOKUP_H_
#define BRAMAH_NET_REAL_TRANSPORT_LOOKUP_H_

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "asio/io_context.hpp"
#include "asio/ip/address.hpp"
#include "core/api/address_book.h"

namespace bramah::net_real {

class Lookup {
 public:
  // Empty: the name is not known, or nobody could say.
  using Answer = std::function<void(const std::vector<asio::ip::address>& found)>;

  // `answer` is called once, from the loop of `io`, unless this object goes first. `io` outlives this object.
  Lookup(asio::io_context& io, const std::string& host, Answer answer);
  Lookup(const Lookup&) = delete;
  ~Lookup();

  // Whether the latest look-up has failed because its thread could not start.
  static bool LacksThread();
  // Whether the resolver owes this process an answer about `host`.
  static bool IsPending(const std::string& host);

  // These use the process's one AddressBook, which gets every answer of the resolver, also a late one. Any thread may call them.
  static Duration Patience(const std::string& host);
  static std::vector<asio::ip::address> Choose(const std::string& host);
  static std::vector<std::string> Latest(const std::string& host);
  static void Reached(const std::string& host, const asio::ip::address& address, const v1::Hello& peer);

 private:
  struct Question;
  struct Desk;  // where questions about the same name meet
  std::shared_ptr<Question> question_;
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TRANSPORT_LOOKUP_H_
