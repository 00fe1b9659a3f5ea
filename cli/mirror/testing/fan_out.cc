#include "cli/mirror/testing/fan_out.h"

#include <memory>
#include <optional>
#include <set>
#include <string>

#include "absl/strings/str_cat.h"
#include "cli/mirror/testing/mirror_process.h"

namespace bramah::mirror {
namespace {

constexpr int kCopies = 24;

// All processes start in the same instant, and no clock drifts, so times since the start can be compared.
struct Spread {
  std::optional<absl::Duration> written_at;
  std::set<int> reached;  // by process
  absl::Duration took = absl::InfiniteDuration();
};
Spread spread;

class Publisher : public SimulatedProcess {
 public:
  explicit Publisher(SimulatedHost& host) : host_(host) {}

  void Asked(uint64_t /*what*/) override {
    spread.written_at = host_.Now() - started_at_;
    Write("new");
  }

 private:
  void Write(const std::string& contents) {
    if (session_ != nullptr) session_->WriteAsync(absl::StrCat(kSimulatedTop, "/setting"), contents, {.parents = true});
  }

  SimulatedHost& host_;
  const absl::Duration started_at_ = host_.Now();
  SessionKeeper keeper_ = KeeperIn("global");
  std::shared_ptr<Session> session_;
  Subscription sessions_ = keeper_.FollowSession([this](const std::shared_ptr<Session>& session) {
    session_ = session;
    if (!spread.written_at.has_value()) Write("old");
  });
};

std::unique_ptr<SimulatedProcess> StartInFanOut(SimulatedHost& host) {
  if (host.number() == 1) return std::make_unique<Publisher>(host);
  const auto on_equal = [&host, started_at = host.Now()](const Tally& tally) {
    if (!spread.written_at.has_value() || tally.written == 0) return;
    spread.reached.insert(host.number());
    if (spread.reached.size() < kCopies) return;
    spread.took = host.Now() - started_at - *spread.written_at;
    if (spread.took <= absl::Seconds(1))
      host.Tell(absl::StrCat("the change has reached all 24 copies in ", absl::ToInt64Milliseconds(spread.took), " ms"));
  };
  return std::make_unique<MirrorProcess>(host, absl::StrCat("cell", host.number()), on_equal);
}

}  // namespace

SimulatedService FanOut() {
  SimulatedService service{
      .processes = 1 + kCopies, .start = StartInFanOut, .begin = [] { spread = {}; }, .asked = 1, .cells = {"global"}};
  for (int number = 2; number <= service.processes; ++number) service.cells.push_back(absl::StrCat("cell", number));
  service.end = [] { return spread.took <= absl::Seconds(1) ? "" : "the change has taken " + absl::FormatDuration(spread.took); };
  return service;
}

}  // namespace bramah::mirror
