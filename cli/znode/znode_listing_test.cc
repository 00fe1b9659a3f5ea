#include "cli/znode/znode_listing.h"

#include <map>
#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

class ZnodeListingTest : public testing::Test {
 protected:
  // The listed paths, then the skipped ones with their codes; or the code of the failure.
  std::string Listed(const std::string& path, ZnodeListOptions options) {
    const auto read = [this](const std::vector<ZkRequest>& requests, std::vector<ZkResponse>* responses) {
      ++round_trips_;
      responses->clear();
      for (const ZkRequest& request : requests) responses->push_back(Respond(request));
      return std::nullopt;
    };
    ZnodeListing listing;
    if (const auto failure = ListZnodes(read, path, options, &listing)) return failure->code;
    std::string text;
    for (const ListedZnode& znode : listing.znodes) text += znode.path + " ";
    for (const SkippedZnode& znode : listing.skipped) text += znode.path + ":" + znode.why.code + " ";
    return text;
  }

  ZkResponse Respond(const ZkRequest& request) const {
    ZkResponse response;
    const auto found = children_.find(request.argument);
    if (found == children_.end()) {
      response.error = static_cast<int32_t>(zk::Error::kNoNode);
    } else if (request.op == zk::OpCode::kExists) {
      response.stat.child_count = static_cast<int32_t>(found->second.size());
    } else if (request.argument == "/denied") {
      response.error = static_cast<int32_t>(zk::Error::kNoAuth);
    } else {
      response.children = found->second;
    }
    return response;
  }

  const std::map<std::string, std::vector<std::string>> children_ = {
      {"/", {"gone", "denied", "a-b", "a"}}, {"/a", {"x"}}, {"/a/x", {}}, {"/a-b", {"y"}}, {"/a-b/y", {}}, {"/denied", {"z"}}};
  int round_trips_ = 0;
};

TEST_F(ZnodeListingTest, GoesOnPastDeniedAndVanishedZnodesWithTwoRoundTripsPerLevel) {
  EXPECT_EQ(Listed("/", {.recursive = true}), "/a /a/x /a-b /a-b/y /denied /gone:not_found /denied:permission_denied ");
  EXPECT_EQ(round_trips_, 4);
}

TEST_F(ZnodeListingTest, NamesAloneTakeOneRoundTrip) {
  EXPECT_EQ(Listed("/", {}), "/a /a-b /denied /gone ");
  EXPECT_EQ(round_trips_, 1);
}

TEST_F(ZnodeListingTest, FailsIfThePathItselfCannotBeListed) {
  EXPECT_EQ(Listed("/denied", {.recursive = true}), "permission_denied");
  EXPECT_EQ(Listed("/gone", {}), "not_found");
}

}  // namespace
}  // namespace bramah::cli
