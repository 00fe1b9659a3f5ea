#include "lab/commands/options/checker_lists.h"

#include <string>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace bramah::lab {
namespace {

using testing::ElementsAre;

TEST(CheckerListsTest, AFamilyStandsForItsCheckersThatMayBeIgnored) {
  EXPECT_THAT(ExpandCheckerFamilies({"lock.fifo", "resource.*", "resource.disk"}).value(),
              ElementsAre("lock.fifo", "resource.memory", "resource.disk", "resource.log_lag"));
}

TEST(CheckerListsTest, OnlyAWholeFamilyOfSeveralCheckersIsContracted) {
  std::vector<std::string> ids = ExpandCheckerFamilies({"trace.repeatable", "raft.*", "history.*"}).value();
  EXPECT_THAT(ContractCheckerFamilies(ids), ElementsAre("trace.repeatable", "raft.*", "history.*"));
  ids.pop_back();
  EXPECT_THAT(ContractCheckerFamilies(ids), ElementsAre("trace.repeatable", "raft.*", "history.reply"));
}

TEST(CheckerListsTest, SaysWhyAWordIsRefused) {
  for (const auto& [word, cause] : {std::pair("rafd.*", "the nearest is 'raft.*'"),
                                    {"raft", "the nearest is 'raft.*'"},
                                    {"raft.none", "unknown checker"},
                                    {"core.*", "cannot continue"},
                                    {"resource.bounded", "cannot continue"}})
    EXPECT_THAT(std::string(ExpandCheckerFamilies({word}).status().message()), testing::HasSubstr(cause)) << word;
}

}  // namespace
}  // namespace bramah::lab
