// DnsChecker: judges the answers of a simulated DNS server against the history of the files of its zone, /dns.
//
// The promises, each with the shortest run that would break it:
// - dns.was_true: an answer shows a state that its file once had [D-94]. A file has only ever held the address A, and the server
//   answers with B.
// - dns.age: an answer is no older than its bound [L10]. A writer replaces A by B, the bound passes, and the server still answers
//   with A. The server's program in dns.cc computes the bound, and checks the probes on which the bound rests.
// - dns.size: a response over UDP fits its limit. A file has 60 addresses, and the server sends them all in one datagram.
// - dns.member: when the faults stop, the answer for a group lists its live members. The only member leaves, and the server still
//   answers with its address.
//
// A file with a bad line may give the answers of its earlier versions, however old they are, unless a restore has undone them.
// The checker does not notice that a directory's answer lacks an address, as long as the answer has another one.
#ifndef BRAMAH_LAB_PROGRAMS_DNS_CHECKER_H_
#define BRAMAH_LAB_PROGRAMS_DNS_CHECKER_H_

#include <cstdint>
#include <string>

#include "absl/functional/function_ref.h"
#include "sim/run/programs.h"

namespace bramah::programs {

// A writer ends a file with this text exactly if the file has a line that servers reject.
inline constexpr char kBadLine[] = " ; bad";

// Returns the addresses that a file gives for its own name, sorted and separated by spaces.
std::string AddressesIn(const sim::NodeState& file);

class DnsChecker {
 public:
  // Asks the server for the addresses of `name`, which is relative to the zone. Returns them in the form of AddressesIn, or else
  // "NXDOMAIN", "NODATA" or "SERVFAIL".
  using Resolve = absl::FunctionRef<std::string(const std::string& name)>;

  // `world` and `server`, which is the program to judge, outlive the checker.
  DnsChecker(const sim::ProgramWorld& world, const v1::Program& server)
      : world_(world), server_(server), history_(world.cells[server.cell()]) {}

  // Judges dns.was_true and dns.age for the names that writers change. `oldest` is the earliest moment of the history that an
  // answer may show, and `oldest_at` is the real time of that moment.
  void CheckAnswers(Resolve resolve, uint64_t oldest, Time oldest_at) const;
  // Judges dns.size for the server's response to a query for `name` without EDNS.
  void CheckSize(const std::string& name, const std::string& datagram) const;

  // Describes the first answer that was not true at the moment `oldest` or later. Returns "" if there is none.
  std::string FindWrongAnswer(Resolve resolve, uint64_t oldest) const;
  // The rule of dns.member: whether `answer` is true of /dns/members now. The caller decides when the rule has to hold.
  bool ListsLiveMembers(const std::string& answer) const;

 private:
  const sim::ProgramWorld& world_;
  const v1::Program& server_;
  const sim::NodeHistory& history_;  // The history of the server's cell.
};

}  // namespace bramah::programs

#endif  // BRAMAH_LAB_PROGRAMS_DNS_CHECKER_H_
