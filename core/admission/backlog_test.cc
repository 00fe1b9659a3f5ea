#include "core/admission/backlog.h"

#include <vector>

#include "gtest/gtest.h"

namespace bramah::admission {
namespace {

TEST(BacklogTest, CopiesOfARelayedRequestDoNotOvertakeOneThatWaits) {
  Backlog backlog;
  const auto push = [&backlog](uint64_t id) {
    v1::Request request;
    request.set_id(id);
    backlog.Push(ConnId(2), request);
  };
  for (const uint64_t id : {1, 2, 3}) push(id);
  std::vector<uint64_t> relayed = {backlog.Pop().second.id()};
  for (const uint64_t id : {1, 3, 2, 1}) push(id);
  while (!backlog.empty()) relayed.push_back(backlog.Pop().second.id());
  EXPECT_EQ(relayed, (std::vector<uint64_t>{1, 2, 3, 1}));
}

}  // namespace
}  // namespace bramah::admission
