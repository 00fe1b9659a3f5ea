// When a process first sent, or first received, each request whose response rests on a lease.
#ifndef BRAMAH_SIM_CHECK_LEASES_REQUEST_TIMES_H_
#define BRAMAH_SIM_CHECK_LEASES_REQUEST_TIMES_H_

#include <cstdint>
#include <map>
#include <optional>
#include <tuple>

#include "sim/check/leases/lease_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

class RequestTimes {
 public:
  // Records a KeepAlive, a CreateSession, a request for a cache lease or a linearizable read, and ignores other messages.
  void Note(Time now, const Message& request);
  // Returns the time of the request that `response` answers, if that was recorded.
  std::optional<Time> Of(const Message& response) const;

 private:
  using Key = std::tuple<MessageKind, uint64_t, uint64_t>;
  std::map<Key, Time> first_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_REQUEST_TIMES_H_
