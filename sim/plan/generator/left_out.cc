// Tells a user which features their options remove from generated plans. For example, a cell of two replicas never replaces a
// dead member. The list is written by hand, and options_test.cc compares it with the plans.
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "sim/plan/generator/settings.h"
#include "sim/plan/plan.h"
#include "sim/plan/quorums.h"

namespace bramah::sim {
namespace {

// The features that options can remove. Each field holds the feature's name for the user, or is empty if the plans of the chosen
// profile are not expected to have that feature anyway.
struct ExpectedFeatures {
  absl::string_view stories;
  absl::string_view stories_with_other_members;
  absl::string_view replacements;
  absl::string_view proxies;
  absl::string_view bit_flips;
  absl::string_view member_changes;
  absl::string_view zookeeper;
  absl::string_view pods;
  absl::string_view busy_holder;
  absl::string_view programs;
};

ExpectedFeatures FeaturesExpectedOf(const PlanOptions& options) {
  // The swarm of a service is known to have fewer features, so for a service only a named profile promises any.
  const bool is_swarm = options.profile.empty() && options.service == 0;
  const auto in_swarm_or = [&](absl::string_view profile) { return is_swarm || absl::StartsWith(options.profile, profile); };
  ExpectedFeatures features;
  if (in_swarm_or("operator")) features.stories = "restores, upgrades, moves and mistakes";
  if (in_swarm_or("operator")) features.stories_with_other_members = "restored or moved cells";
  if (in_swarm_or("replacement")) features.replacements = "replacements of dead members";
  if (in_swarm_or("proxies")) features.proxies = "proxies";
  if (in_swarm_or("bitrot")) features.bit_flips = "bit flips";
  if (in_swarm_or("members")) features.member_changes = "membership changes";
  if (in_swarm_or("zookeeper")) features.zookeeper = "ZooKeeper clients";
  if (options.profile == "pods") features.pods = "pods";
  if (options.profile == "zookeeper-burst") features.busy_holder = "the busy holder of a ZooKeeper lock";
  if (is_swarm && !options.programs.empty()) features.programs = "the programs on the client library";
  return features;
}

}  // namespace

std::vector<std::string> LeftOutBy(const PlanOptions& options) {
  const ExpectedFeatures expected = FeaturesExpectedOf(options);
  std::vector<std::string> sentences;
  const auto add_sentence = [&sentences](const char* beginning, std::vector<absl::string_view> lost) {
    std::erase(lost, "");
    if (!lost.empty()) sentences.push_back(absl::StrCat(beginning, absl::StrJoin(lost, ", and ")));
  };
  if (options.replicas.has_value() && *options.replicas < 3) {
    add_sentence("fewer than three replicas leave out ", {expected.bit_flips, expected.replacements, expected.pods});
  }
  if (options.clients.has_value()) {
    const absl::string_view proxies = *options.clients < 2 ? expected.proxies : "";
    const absl::string_view busy_holder = *options.clients < 4 ? expected.busy_holder : "";
    add_sentence("a fixed number of clients leaves out ", {proxies, busy_holder, expected.programs});
  }
  if (options.durability.value_or(v1::Knobs::ALWAYS) != v1::Knobs::ALWAYS) {
    add_sentence("late syncs leave out ", {expected.stories, expected.pods, expected.programs});
  }
  if (options.clocks_lie) {
    add_sentence("clocks that lie leave out ", {expected.stories, expected.replacements, expected.pods, expected.programs});
  }
  if (SetsQuorums(options)) {
    const uint32_t voters = options.replicas.value_or(kFoundersWithQuorums);
    const bool needs_all = SpareVoters(voters, options.election_quorum, options.commit_quorum) == 0;
    add_sentence("quorums need fixed members, and leave out ",
                 {expected.member_changes, expected.replacements, expected.pods, expected.stories_with_other_members});
    if (needs_all) add_sentence("a quorum of all voters leaves out ", {expected.bit_flips});
  }
  if (options.service != 0) {
    add_sentence("a service leaves out ", {expected.stories, expected.replacements, expected.pods, expected.proxies,
                                           expected.member_changes, expected.zookeeper, expected.busy_holder});
  }
  if (options.profile == kSaturation && !IsSaturated(/*seed=*/0, options)) {
    sentences.push_back("a fixed cell or a service leaves out the saturating load");
  }
  return sentences;
}

}  // namespace bramah::sim
