// event.delivery: when everything has settled, what an application was told last of a node it watches is how the node is. Events
// may be merged, and found out late, but not be missing [Chubby §2.5, D-22].
#ifndef BRAMAH_SIM_CHECK_DATA_EVENT_DELIVERY_H_
#define BRAMAH_SIM_CHECK_DATA_EVENT_DELIVERY_H_

#include <optional>
#include <string>

#include "core/cell/cell.h"
#include "core/client/client.h"

namespace bramah::sim {

// Returns what the client has not been told of this state, in words; nothing if it knows all that it watches.
std::optional<std::string> FindUntold(const cell::CellView& cell, const client::ClientView& client);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_DATA_EVENT_DELIVERY_H_
