#include "cli/data/import_report.h"

#include <algorithm>
#include <cstdint>
#include <optional>

#include "absl/strings/str_cat.h"
#include "core/zk/protocol.h"
#include "net_real/server_options.h"
#include "ui/terminal/shell_word.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

// The text names so many paths of a list; JSON has all.
constexpr size_t kPathsNamedMax = 10;

struct NeededOption {
  std::string option;
  std::string reason;
};

std::vector<NeededOption> OptionsFor(const zk::Needs& needs) {
  const net_real::ServerOptions defaults;
  std::vector<NeededOption> options;
  if (needs.ttl_znodes > 0) options.push_back({"--zookeeper-ttl", absl::StrCat("znodes with a TTL: ", needs.ttl_znodes)});
  if (needs.request_bytes > defaults.zookeeper_request_max) {
    const size_t whole_mib = std::min(((needs.request_bytes >> 20) + 1) << 20, zk::kRequestBytesMax);
    options.push_back({absl::StrCat("--zookeeper-request-max ", whole_mib),
                       absl::StrCat("writing the largest znode takes ", needs.request_bytes, " bytes")});
  }
  // A server accepts these options only within this range.
  const auto allowed = [](Duration timeout) {
    return FormatDuration(std::clamp(timeout, 200 * kMillisecond, 24 * 3600 * kSecond));
  };
  const Duration shortest = needs.timeout_min_ms * kMillisecond;
  const Duration longest = needs.timeout_max_ms * kMillisecond;
  if (shortest != 0 && shortest < defaults.zookeeper_timeout_min)
    options.push_back({"--zookeeper-timeout-min " + allowed(shortest), "a session had a timeout of " + FormatDuration(shortest)});
  if (longest > defaults.zookeeper_timeout_max)
    options.push_back({"--zookeeper-timeout-max " + allowed(longest), "a session had a timeout of " + FormatDuration(longest)});
  if (needs.sasl_znodes > 0)
    options.push_back({"SASL", absl::StrCat("znodes with sasl ACLs: ", needs.sasl_znodes, "; see docs/zookeeper.md#sasl")});
  if (needs.x509_znodes > 0) options.push_back({"--tls DIR", absl::StrCat("znodes with x509 ACLs: ", needs.x509_znodes)});
  return options;
}

// A leader shows the beginning of its epoch until its first transaction.
uint64_t ZxidOfSrvr(const ImportReport& report) {
  return std::max(report.imported.server_zxid, uint64_t{report.epochs.current.value_or(0)} << 32);
}

std::string PathListText(const std::vector<std::string>& paths) {
  std::string text;
  for (size_t i = 0; i < std::min(paths.size(), kPathsNamedMax); ++i)
    absl::StrAppend(&text, i == 0 ? "" : ", ", Escaped(paths[i]));
  if (paths.size() > kPathsNamedMax) absl::StrAppend(&text, " and ", paths.size() - kPathsNamedMax, " more (-o json lists all)");
  return text;
}

std::string VerifiedText(const ImportReport& report) {
  const zk::Verified& verified = report.imported.verified;
  std::string text = "\nVerified:\n";
  if (!report.snapshot.empty()) absl::StrAppend(&text, "  the snapshot, by its checksum: ", Escaped(report.snapshot), "\n");
  absl::StrAppend(&text, "  transactions, by their checksums and zxids: ", verified.transactions, "\n");
  absl::StrAppend(&text, "  versions and counters of children, by those before them: ", verified.counters, "\n");
  if (verified.digest_zxid.has_value()) {
    absl::StrAppend(&text, "  all paths, data and stats as of zxid ", zk::ZxidText(*verified.digest_zxid),
                    ", by ZooKeeper's digest\n");
  }
  if (verified.digest_zxid != report.imported.server_zxid) {
    absl::StrAppend(&text, "Not verified:\n  the tree as of zxid ", zk::ZxidText(report.imported.server_zxid),
                    ", for lack of a matching digest; ZooKeeper writes digests since 3.6\n");
  }
  return text;
}

std::string LeftOutText(const zk::Imported& imported) {
  std::string text;
  if (imported.sessions > 0) absl::StrAppend(&text, "  open sessions: ", imported.sessions, "\n");
  if (!imported.ephemerals.empty()) absl::StrAppend(&text, "  ephemeral znodes: ", PathListText(imported.ephemerals), "\n");
  if (!imported.reserved.empty()) absl::StrAppend(&text, "  ZooKeeper's own znodes: ", PathListText(imported.reserved), "\n");
  return text.empty() ? "" : "Left out:\n" + text;
}

std::string SrvrText(const ImportReport& report) {
  const uint64_t shown = ZxidOfSrvr(report);
  std::string text = "\n";
  if (shown != report.imported.server_zxid) {
    absl::StrAppend(&text, "The server was in epoch ", shown >> 32,
                    ", of which the files have no transaction. After an election, srvr on the leader shows ", zk::ZxidText(shown),
                    "\nuntil the first one.\n");
  }
  return absl::StrCat(text, "Check that ZooKeeper is stopped and has reported no zxid above ", zk::ZxidText(shown),
                      ": no file shows whether the last log is missing.\n");
}

template <class Value>
nlohmann::ordered_json JsonOrNull(bool present, const Value& value) {
  return present ? nlohmann::ordered_json(value) : nlohmann::ordered_json();
}

}  // namespace

std::vector<Problem> ImportReport::Warnings() const {
  std::vector<Problem> warnings = imported.warnings;
  for (const std::string& path : epochs.unreadable) {
    warnings.push_back({path + " cannot be read as a number", "note that srvr may have shown a later epoch than the import"});
  }
  if (!epochs.current.has_value()) return warnings;
  if (epochs.accepted.value_or(0) > *epochs.current) {
    warnings.push_back({absl::StrCat("the server accepted epoch ", *epochs.accepted, " but did not synchronize with its leader"),
                        "import the directory of the last leader, which may have later transactions"});
  }
  if (*epochs.current < imported.server_zxid >> 32) {
    warnings.push_back(
        {absl::StrCat("currentEpoch is ", *epochs.current, ", but the last zxid is ", zk::ZxidText(imported.server_zxid)),
         "check that all files are from one server, and were copied after it stopped"});
  }
  return warnings;
}

std::string ImportReport::Text() const {
  std::string text =
      absl::StrCat(Escaped(file), ": ", imported.store.tree().nodes().size(), " znodes as of zxid ",
                   zk::ZxidText(imported.server_zxid), ", without ", imported.ephemerals.size(), " ephemeral ones.\n");
  absl::StrAppend(&text, VerifiedText(*this), LeftOutText(imported));
  const std::vector<NeededOption> options = OptionsFor(imported.needs);
  if (!options.empty()) text += "Every replica needs:\n";
  for (const NeededOption& needed : options) absl::StrAppend(&text, "  ", needed.option, " (", needed.reason, ")\n");
  return absl::StrCat(text, SrvrText(*this), "Then create a cell from the backup:\n\n    bramah snapshot restore ", Quoted(file),
                      " --dir DIR --listen HOST:PORT\n");
}

nlohmann::ordered_json ImportReport::Json() const {
  const zk::Verified& verified = imported.verified;
  nlohmann::ordered_json options = nlohmann::ordered_json::array();
  for (const NeededOption& needed : OptionsFor(imported.needs))
    options.push_back({{"option", needed.option}, {"reason", needed.reason}});
  return {{"file", file},
          {"cell", cell},
          {"znodes", imported.store.tree().nodes().size()},
          {"ephemerals_left_out", imported.ephemerals.size()},
          {"zxid", zk::ZxidText(imported.server_zxid)},
          {"srvr_zxid", zk::ZxidText(ZxidOfSrvr(*this))},
          {"current_epoch", JsonOrNull(epochs.current.has_value(), epochs.current.value_or(0))},
          {"accepted_epoch", JsonOrNull(epochs.accepted.has_value(), epochs.accepted.value_or(0))},
          {"verified",
           {{"snapshot", JsonOrNull(!snapshot.empty(), snapshot)},
            {"transactions", verified.transactions},
            {"counters", verified.counters},
            {"digests", verified.digests},
            {"digest_zxid", JsonOrNull(verified.digest_zxid.has_value(), zk::ZxidText(verified.digest_zxid.value_or(0)))}}},
          {"left_out", {{"sessions", imported.sessions}, {"ephemerals", imported.ephemerals}, {"reserved", imported.reserved}}},
          {"server_options", options}};
}

}  // namespace bramah::cli
