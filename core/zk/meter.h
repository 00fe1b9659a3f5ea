// Meter: counts the requests and responses that pass on a connection, and how long responses take, for the four-letter words.
#ifndef BRAMAH_CORE_ZK_METER_H_
#define BRAMAH_CORE_ZK_METER_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"

namespace bramah::zk {

struct Traffic {
  uint64_t received = 0;  // requests
  uint64_t sent = 0;      // responses and events
  uint64_t answered = 0;  // responses, of which the latencies are
  Duration latency_min = 0;
  Duration latency_max = 0;
  Duration latency_sum = 0;
};

class Meter {
 public:
  // The next bytes of either direction. Each frame is added to `total`, too.
  void Receive(Time now, std::string_view bytes, Traffic& total);
  void Send(Time now, std::string_view bytes, Traffic& total);

  const Traffic& traffic() const { return traffic_; }
  uint64_t outstanding() const { return traffic_.received - traffic_.answered; }

 private:
  // Finds the beginnings of frames in a stream.
  struct Scanner {
    // Calls `found(xid)` for each.
    template <class Found>
    void Scan(std::string_view bytes, const Found& found);

    std::string head;  // of a frame whose length and xid have not arrived in full
    size_t skip = 0;   // bytes of the present frame
  };
  struct Arrival {
    Time at = 0;
    uint64_t upto = 0;  // Traffic::received after it
  };

  Scanner in_;
  Scanner out_;
  std::vector<Arrival> arrivals_;  // of the requests without a response
  Traffic traffic_;
};

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_METER_H_
