#include "lab/programs/dns_checker.h"

#include <algorithm>
#include <set>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "lab/programs/program.h"

namespace bramah::programs {
namespace {

constexpr size_t kDatagramBytesWithoutEdns = 512;

// Returns the answer that a file in `state` gives for its own name, or for a name `below` it.
std::string AnswerOfFile(const sim::NodeState& state, bool below) {
  if (state.instance == 0) return "NXDOMAIN";
  if (state.contents.ends_with(kBadLine)) return "SERVFAIL";
  return below ? "NODATA" : AddressesIn(state);
}

// Whether a file has given `answer` at the moment `oldest` or later. With a bad line, it gives the answers of its earlier
// versions, unless a restore has undone them.
bool FileGave(const std::vector<sim::NodeState>& states, uint64_t oldest, const std::string& answer, bool below) {
  uint64_t bad_instance = UINT64_MAX;
  for (auto state = states.rbegin(); state != states.rend() && (state->to > oldest || state->instance == bad_instance); ++state) {
    if (state->contents.ends_with(kBadLine)) bad_instance = state->instance;
    if (answer == AnswerOfFile(*state, below)) return true;
    if (state->restored && state->from <= oldest) break;
  }
  return false;
}

// Whether the directory at `path` has given `answer` at the moment `oldest` or later. Each of its files may lag by itself.
bool DirectoryGave(const sim::NodeHistory& history, const std::string& path, uint64_t oldest, const std::string& answer) {
  const auto is_negative = [&](const sim::NodeState& state) {
    return state.to > oldest && !state.has_children && answer == (state.instance == 0 ? "NXDOMAIN" : "NODATA");
  };
  if (answer.starts_with('N')) return std::ranges::any_of(history.Of(path), is_negative);
  const std::vector<std::string> files = history.Below(path);
  return std::ranges::all_of(std::vector<std::string>(absl::StrSplit(answer, ' ')), [&](const std::string& address) {
    return std::ranges::any_of(files,
                               [&](const std::string& file) { return FileGave(history.Of(file), oldest, address, false); });
  });
}

}  // namespace

std::string AddressesIn(const sim::NodeState& file) {
  std::set<std::string> addresses;
  for (const absl::string_view line : absl::StrSplit(file.contents, '\n')) {
    if (line.substr(0, 4) == "@ A ") addresses.emplace(line.substr(4));
  }
  return absl::StrJoin(addresses, " ");
}

void DnsChecker::CheckAnswers(Resolve resolve, uint64_t oldest, Time oldest_at) const {
  const std::string outdated = FindWrongAnswer(resolve, oldest);
  const std::string untrue = outdated.empty() ? "" : FindWrongAnswer(resolve, 0);
  Expect(world_, "dns.was_true", untrue.empty(), untrue + ", which nobody has written");
  world_.reporter->JudgePeriod("dns.age", oldest_at, world_.now(),
                               outdated.empty() ? "" : outdated + ", which was replaced too long ago");
}

void DnsChecker::CheckSize(const std::string& name, const std::string& datagram) const {
  Expect(world_, "dns.size", datagram.size() <= kDatagramBytesWithoutEdns,
         "the response for " + name + " has more than 512 bytes");
}

std::string DnsChecker::FindWrongAnswer(Resolve resolve, uint64_t oldest) const {
  for (const char* const writer : {"0", "1"}) {
    const std::string web = absl::StrCat("web", writer);
    const std::string pool = absl::StrCat("pool", writer);
    for (const std::string& name : {web + ".shop", "rack." + web + ".shop", pool}) {
      const std::string answer = resolve(name);
      const bool gave = name == pool ? DirectoryGave(history_, "/dns/" + pool, oldest, answer)
                                     : FileGave(history_.Of("/dns/shop/" + web), oldest, answer, name.starts_with("rack"));
      if (!gave) return absl::StrCat(server_.client(), " answers ", name, " with ", answer.substr(0, 80));
    }
  }
  return "";
}

bool DnsChecker::ListsLiveMembers(const std::string& answer) const {
  return DirectoryGave(history_, "/dns/members", history_.moment(), answer);
}

}  // namespace bramah::programs
