// What a user's options take out of generated plans. options_test.cc compares this list with the plans.
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "sim/plan/plan.h"

namespace bramah::sim {

std::vector<std::string> LeftOutBy(const PlanOptions& options) {
  // The swarm of a service is known to have fewer features, so only a named profile promises them.
  const bool swarm = options.profile.empty() && options.service == 0;
  const auto subject = [&](absl::string_view profile, absl::string_view name) {
    return swarm || absl::StartsWith(options.profile, profile) ? name : "";
  };
  const absl::string_view stories = subject("operator", "restores, upgrades, moves and mistakes");
  const absl::string_view replacements = subject("replacement", "replacements of dead members");
  const absl::string_view pods = options.profile == "pods" ? "pods" : "";
  const absl::string_view proxies = subject("proxies", "proxies");
  const absl::string_view busy_holder = options.profile == "zookeeper-burst" ? "the busy holder of a ZooKeeper lock" : "";
  const absl::string_view programs = swarm && !options.programs.empty() ? "the programs on the client library" : "";

  std::vector<std::string> sentences;
  const auto add = [&sentences](bool applies, const char* cause, std::vector<absl::string_view> lost) {
    std::erase(lost, "");
    if (applies && !lost.empty()) sentences.push_back(absl::StrCat(cause, " out ", absl::StrJoin(lost, ", and ")));
  };
  const uint32_t clients = options.clients.value_or(UINT32_MAX);
  add(options.replicas.value_or(3) < 3, "fewer than three replicas leave", {subject("bitrot", "bit flips"), replacements, pods});
  add(options.clients.has_value(), "a fixed number of clients leaves",
      {clients < 2 ? proxies : "", clients < 4 ? busy_holder : "", programs});
  add(options.durability.value_or(v1::Knobs::ALWAYS) != v1::Knobs::ALWAYS, "late syncs leave", {stories, pods, programs});
  add(options.clocks_lie, "clocks that lie leave", {stories, replacements, pods, programs});
  add(options.service != 0, "a service leaves",
      {stories, replacements, pods, proxies, subject("members", "membership changes"), subject("zookeeper", "ZooKeeper clients"),
       busy_holder});
  return sentences;
}

}  // namespace bramah::sim
