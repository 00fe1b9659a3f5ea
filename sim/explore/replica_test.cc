#include "sim/explore/replica.h"

#include <algorithm>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "core/base/keyed.h"
#include "gtest/gtest.h"
#include "sim/explore/execution.h"

namespace bramah::sim::explore {
namespace {

uint64_t PlainKey(const Replica& replica) { return replica.Key(kRenamings[0]); }

std::vector<uint64_t> SuccessorOf(Replica replica, Action action, const Execution& execution) {
  const bool receives = action.kind == Action::kReceive;
  const StepResult result = receives ? replica.Receive(execution.messages()[action.number - 1]) : replica.Do(action);
  std::vector<uint64_t> keys = {PlainKey(replica), result.finding.has_value()};
  for (const Envelope& envelope : result.sent) keys.push_back(envelope.Key(kRenamings[0]));
  return keys;
}

// Mostly what makes progress: a sync, a rare action, or a message that has not arrived yet.
Step DrawStep(const std::vector<Step>& choices, const std::vector<Step>& taken, uint64_t draw) {
  std::vector<Step> weighted;
  for (const Step step : choices) {
    const Action::Kind kind = step.action.kind;
    const bool repeats = kind == Action::kReceive && std::find(taken.begin(), taken.end(), step) != taken.end();
    const bool disturbs = kind <= Action::kStepDown || kind == Action::kCrash;
    weighted.insert(weighted.end(), repeats ? 1 : disturbs ? 8 : 60, step);
  }
  return weighted[Below(draw, weighted.size())];
}

struct KeyAudit {
  int merged = 0;          // states that had the key of an earlier one
  std::string difference;  // the steps to the first that behaves otherwise
};

// Random walks, on which no state stands in for another. Each state is compared with the first of its key, for all its inputs.
KeyAudit AuditKeys(const Bounds& bounds, const std::function<uint64_t(const Replica&)>& key_of) {
  KeyAudit audit;
  std::map<uint64_t, Replica> first;
  const Execution start(bounds);
  for (uint64_t walk = 0; walk < 40; ++walk) {
    Execution execution = start;
    std::vector<Step> taken;
    for (std::vector<Step> choices = execution.Choices(); !choices.empty() && taken.size() < 60;) {
      execution.Take(taken.emplace_back(DrawStep(choices, taken, Scramble(walk << 8 | taken.size()))));
      choices = execution.Choices();
      const Replica& replica = execution.replicas()[taken.back().replica - 1];
      const auto kept = first.emplace(key_of(replica), replica);
      const Replica& twin = kept.first->second;
      const auto differs = [&](Step step) {
        return step.replica == replica.id() &&
               SuccessorOf(twin, step.action, execution) != SuccessorOf(replica, step.action, execution);
      };
      audit.merged += kept.second ? 0 : 1;
      const bool same = kept.second || (twin.summary() == replica.summary() && twin.Actions() == replica.Actions() &&
                                        std::none_of(choices.begin(), choices.end(), differs));
      if (same && !execution.finding().has_value()) continue;
      for (const Step step : taken) audit.difference += step.Text() + ",";
      return audit;
    }
  }
  return audit;
}

TEST(ExploredReplica, EqualKeysHaveEqualSuccessors) {
  for (const Scenario scenario : {Scenario::kElection, Scenario::kSnapshot, Scenario::kTransfer, Scenario::kMembership}) {
    for (const DiskMode disk : {DiskMode::kInstant, DiskMode::kUnsynced}) {
      const KeyAudit audit = AuditKeys({scenario, disk}, PlainKey);
      EXPECT_EQ(audit.difference, "") << NameOf(scenario) << " --disk " << NameOf(disk);
      EXPECT_GT(audit.merged, 500);
    }
  }
}

TEST(ExploredReplica, ItsSummaryWouldNotDoAsAKey) {
  std::vector<std::pair<uint32_t, Summary>> seen;
  const auto by_summary = [&seen](const Replica& replica) -> uint64_t {
    seen.emplace_back(replica.id(), replica.summary());
    return std::find(seen.begin(), seen.end(), seen.back()) - seen.begin();
  };
  EXPECT_NE(AuditKeys({}, by_summary).difference, "");
}

TEST(ExploredReplica, ACrashKeepsAnUnsyncedEntryOrLosesIt) {
  Replica leader = StartOf({Scenario::kTransfer, DiskMode::kUnsynced})[0];
  leader.Do({Action::kPropose});
  std::vector<uint32_t> lengths;
  for (const Action action : leader.Actions()) {
    Replica next = leader;
    if (action.kind == Action::kCrash && !next.Do(action).finding.has_value()) lengths.push_back(next.summary().log.size());
  }
  EXPECT_EQ(lengths, (std::vector<uint32_t>{2, 3}));
}

}  // namespace
}  // namespace bramah::sim::explore
