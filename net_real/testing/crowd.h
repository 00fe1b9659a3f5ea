// Crowd: many clients on one loop, each with a session of its own, as a fleet of programs would have. For tests and for load.
#ifndef BRAMAH_NET_REAL_TESTING_CROWD_H_
#define BRAMAH_NET_REAL_TESTING_CROWD_H_

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "asio/io_context.hpp"
#include "net_real/tls/tls_directory.h"
#include "net_real/transport/handshakes.h"

namespace bramah::net_real {

class Crowd {
 public:
  // What became of its members so far.
  struct Tally {
    size_t served = 0;  // have a session now
    size_t lost = 0;    // sessions that ended although nobody asked for it
    size_t moved = 0;   // how often a session went on with another master
    std::map<std::string, size_t> reasons;  // for which members were sent away, and how often
  };

  // Whose clients ask one of `endpoints`. `tls` says who they all are; null: nothing is encrypted.
  Crowd(asio::io_context& io, std::vector<std::string> endpoints, std::shared_ptr<TlsDirectory> tls = nullptr);
  ~Crowd();

  // `count` more, of one principal, which `tls` has the last word on; each asks for a session at once, and goes on until it has one.
  // `reading`: each then reads without a pause.
  void Come(size_t count, const std::string& principal, bool reading = false);
  // The latest term in which a master has granted a member a lease, and how many have a valid lease of that master.
  std::pair<uint64_t, size_t> CountSafe() const;
  const Tally& tally() const { return tally_; }

 private:
  class Member;
  asio::io_context& io_;
  const std::vector<std::string> endpoints_;
  const std::shared_ptr<TlsDirectory> tls_;
  Handshakes handshakes_;
  Tally tally_;
  std::vector<std::unique_ptr<Member>> members_;
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TESTING_CROWD_H_
