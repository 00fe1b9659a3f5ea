// The store as a simulated service, for the simulation and for the property test.
#ifndef REGISTER_STORE_SERVICE_H_
#define REGISTER_STORE_SERVICE_H_

#include "bramah/simulation.h"

namespace register_store {

// Returns three stores whose users put and get a few keys. A run fails unless what the users see is linearizable.
bramah::SimulatedService Service();

}  // namespace register_store

#endif  // REGISTER_STORE_SERVICE_H_
