#include "sim/check/model/model_checker.h"

#include <gtest/gtest.h>

#include "core/cell/testing/test_cell.h"

namespace bramah::sim {
namespace {

class ModelCheckerTest : public testing::Test {
 protected:
  void Found() {
    Do(cell::NewEpoch({1, 2}));
    Do(cell::Create(1, "me"));
    session_ = cell_.applied().outcome.session();
  }

  // The checker is told of one command, and the cell does another.
  void Pretend(v1::Command told, const v1::Command& done) {
    told = cell_.Stamped(told);
    Touches touches;
    cell_.cell().TouchedBy(told, cell_.time(), touches);
    SetCovers(touches, told);
    checker_.BeforeEntry(cell_.cell());
    CoreEvent event;
    event.effect = cell_.Apply(done).effect;
    event.index = LogIndex(cell_.index());
    checker_.AfterEntry({1, ReplicaId(1), told, event, {&event, 1}, Effects()}, cell_.cell());
  }
  void Do(const v1::Command& command) { Pretend(command, command); }
  std::string Message() const { return reporter_.first().value_or(Violation()).message; }

  cell::Limits limits_;
  cell::TestCell cell_;
  Reporter reporter_;
  ModelChecker checker_{&limits_, &reporter_};
  uint64_t session_ = 0;
};

TEST_F(ModelCheckerTest, FollowsACellThroughSnapshotsUntilItDoesSomethingElse) {
  Found();
  Do(cell::OpenPath(session_, 1, 1, "/f", cell::kFile));
  for (uint64_t seq = 2; seq < 20; ++seq) Do(cell::Set(session_, seq, 1, "same"));
  EXPECT_EQ(Message(), "");
  Pretend(cell::Set(session_, 20, 1, "told"), cell::Set(session_, 20, 1, "done"));
  EXPECT_NE(Message().find("another state"), std::string::npos) << Message();
}

TEST_F(ModelCheckerTest, ReportsACellThatIgnoresALimit) {
  limits_.children_max = 0;
  Found();
  Do(cell::OpenPath(session_, 1, 1, "/f", cell::kFile));
  EXPECT_NE(Message().find("TOO_MANY_CHILDREN"), std::string::npos) << Message();
}

}  // namespace
}  // namespace bramah::sim
