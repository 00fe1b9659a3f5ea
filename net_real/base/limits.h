// Limits: how much of a replica those who connect to it may use. Each lies above what real users bring, and whoever meets one is
// told so: the peer by a Farewell, the operator by a counter of `bramah status -o json`.
#ifndef BRAMAH_NET_REAL_BASE_LIMITS_H_
#define BRAMAH_NET_REAL_BASE_LIMITS_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "core/base/time.h"

namespace bramah::net_real {

struct Limits {
  // Clients that are connected at a time: as many as a cell has sessions.
  size_t clients = 100'000;
  // Beyond these, for who has a session already or only asks something (`bramah status`): a full replica can be looked at.
  size_t spare = 16;
  // Beyond all of these, for those who have not said who they are, who read that they cannot stay, and for replicas.
  size_t door = 64;
  bool few_descriptors = false;  // `clients` is what the limit of open files leaves

  // Bytes that are queued because the peer has not read what came before: for one, who then does not read at all, and for all
  // clients together, of whom the one with most has to go. A replica may be behind by one large frame more.
  size_t unread = 8 << 20;
  size_t unread_in_all = 512 << 20;
  // Instead of `unread`, on the connection of a proxy, which carries many clients.
  size_t unread_relayed = 1 << 30;
  // Until a machine that does not answer any more, not even to say that nobody is there, counts as gone.
  Duration vanished = 60 * kSecond;
  // Without a byte from a client: it is gone, or hangs. Clients say something every few seconds.
  Duration silence = 300 * kSecond;
  // From the first byte of a frame to the last.
  Duration unfinished = 30 * kSecond;
  Duration look = 5 * kSecond;  // how often the last two are looked after, and so how exactly

  // Requests, and units of 4 KiB of answers, a second of one principal: twice what a single client reaches that always has 256
  // under way, on two cores. Beyond it requests wait, a second at most. 0: they never do.
  uint32_t rate = 500'000;

  // Of all clients those of one principal: half, for a fleet often has one name.
  size_t clients_of_one() const { return std::max<size_t>(1, clients / 2); }
  // Accepted connections of any kind.
  size_t accepted() const { return clients + spare + door; }
};

// What is kept of `descriptors` for files and for the other replicas. Less than 48 would not do for a cell of five.
constexpr size_t KeptBack(size_t descriptors) { return std::clamp<size_t>(descriptors / 4, 48, 256); }

// `wanted`, lowered to what a process that may open so many descriptors has room for.
Limits Fit(Limits wanted, size_t descriptors);

// Raises the limit of descriptors of this process as far as it may, and returns it.
size_t RaiseDescriptorLimit();

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_BASE_LIMITS_H_
