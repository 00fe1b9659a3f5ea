#include "cli/local_cell/free_endpoints.h"

#include <set>
#include <string>

#include "cli/local_cell/port_reservations.h"
#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

// Among the 12,768 candidates of a default kernel, independent choices would collide about 12 times.
TEST(FreeEndpointsTest, TwoCellsGetDifferentPortsBeforeEitherListens) {
  PortReservations first;
  PortReservations second;
  std::set<std::string> all;
  for (PortReservations* cell : {&first, &second}) {
    for (const std::string& endpoint : FreeEndpoints(400, cell)) all.insert(endpoint);
  }
  EXPECT_EQ(all.size(), 800U);
}

}  // namespace
}  // namespace bramah::cli
