// The store in the simulator: `simulation run --seeds 0..1000`.
#include "service.h"

int main(int argc, char** argv) { return bramah::Simulate(argc, argv, register_store::Service()); }
