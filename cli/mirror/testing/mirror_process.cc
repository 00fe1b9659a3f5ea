#include "cli/mirror/testing/mirror_process.h"

#include <utility>

namespace bramah::mirror {
namespace {

// The time-out is short, so that calls are given up which may still take effect.
constexpr absl::Duration kSimulatedTimeout = absl::Seconds(2);

Settings SettingsOf(SimulatedHost& host, const std::string& cell, std::function<void(const Tally&)> on_equal) {
  return {.source = {"global", "/top"},
          .target = {cell, "/copy"},
          .rescan = absl::Hours(24),
          .after = [&host](absl::Duration wait, std::function<void()> work) { host.After(wait, std::move(work)); },
          .date = [&host] { return absl::UnixEpoch() + host.Now(); },
          .on_standby = [&host] { host.Tell("stands by"); },
          .on_equal = std::move(on_equal),
          .on_problem =
              [&host](const absl::Status& status, bool refused) {
                const std::string why(status.message());
                refused ? host.Broken("mirror.converges: it refuses: " + why) : host.Tell("gives up: " + why);
              }};
}

}  // namespace

SessionKeeper KeeperIn(const std::string& cell) {
  return *SessionKeeper::Start({.endpoints = {cell + ":1"}, .timeout = kSimulatedTimeout});
}

MirrorProcess::MirrorProcess(SimulatedHost& host, const std::string& cell, std::function<void(const Tally&)> on_equal)
    : source_(KeeperIn("global")),
      target_(KeeperIn(cell)),
      mirror_(source_, target_, SettingsOf(host, cell, std::move(on_equal))) {}

}  // namespace bramah::mirror
