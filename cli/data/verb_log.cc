// bramah log: what is in a replica's data directory, while no replica runs there. Nothing is ever written.
#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "cli/data/log_entry.h"
#include "cli/data/verbs.h"
#include "core/base/time.h"
#include "core/base/time_text.h"
#include "core/replica/state/saved_cell.h"
#include "core/storage/inspection.h"
#include "net_real/base/clock.h"
#include "net_real/disk/stored_files.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/context.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/text.h"
#include "ui/terminal/text_table.h"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;
using storage::Inspection;
using storage::Remark;
using storage::StoredSegment;

constexpr uint64_t kEntriesShown = 20;

struct LogArgs {
  std::string directory;
  uint64_t from = 0;  // 0: the last ones
  uint64_t last = kEntriesShown;
};

// A directory of which nothing is known.
Failure Unidentified(const std::string& directory, uint32_t version) {
  if (version != 0) {
    return {net_real::kExitDirectory, "later_version",
            directory + " has format " + std::to_string(version) + ", which this release does not support",
            "use the release that wrote it, or a later one"};
  }
  return {net_real::kExitDirectory, "incomplete_directory",
          directory + " has files but no readable identity: formatting was interrupted, or the identity file is lost or damaged",
          "if its replica never joined a cell, empty the directory and restart it; otherwise replace this member"};
}

// Why nothing can be said about the directory, if so.
std::optional<Failure> LookInto(const std::string& directory, net_real::StoredFiles* stored, Inspection* found) {
  if (std::optional<Failure> failure = net_real::ReadStoredFiles(directory, stored)) return failure;
  *found = storage::Inspect(stored->files, stored->contents);
  if (!found->identity.has_value()) return Unidentified(directory, found->version);
  if (auto lost = storage::FindLostPromise(stored->files, net_real::MachineStart())) found->refusals.push_back(*std::move(lost));
  return std::nullopt;
}

std::vector<Failure> RefusalsOf(const Inspection& found, const std::string& directory) {
  std::vector<Failure> failures;
  for (const storage::Refusal& refusal : found.refusals) {
    failures.push_back(net_real::FailureOfHalt(refusal.why, refusal.problem, directory));
  }
  return failures;
}

// Each in a line of its own; the exit code is the first one's.
int ReportAll(const Context& context, const std::vector<Failure>& failures) {
  for (const Failure& failure : failures) Report(context, failure);
  return failures.empty() ? net_real::kExitOk : failures[0].exit_code;
}

// ------------------------------------------------------------------------------------------------------------------- inspect

const char* UseOf(const StoredSegment& segment) {
  switch (segment.use) {
    case StoredSegment::Use::kLog: return "log";
    case StoredSegment::Use::kSpare: return "spare";
    case StoredSegment::Use::kLeftover: return "leftover";
  }
  return "unknown";
}

ordered_json JsonOfSnapshot(const Inspection& found) {
  if (!found.snapshot.has_value()) return {};
  const raft::SnapshotMeta& meta = found.snapshot->meta;
  return {{"index", meta.index.value()},
          {"term", meta.term.value()},
          {"cluster_time_ms", meta.cluster_time / kMillisecond},
          {"bytes", found.snapshot_bytes},
          {"members", JsonOfMembers(meta.configuration)}};
}

ordered_json JsonOfSegments(const Inspection& found) {
  ordered_json segments = ordered_json::array();
  for (const StoredSegment& segment : found.segments) {
    segments.push_back({{"file", FileName({FileKind::kSegment, segment.seq})},
                        {"bytes", segment.bytes},
                        {"first_index", segment.first.value()},
                        {"last_index", segment.last.value()},
                        {"use", UseOf(segment)}});
  }
  return segments;
}

ordered_json JsonOfEntries(const Inspection& found, const LogArgs& args) {
  const uint64_t count = found.entries.size();
  const uint64_t first = found.first.value();
  const uint64_t skipped = args.from == 0 ? count - std::min(count, args.last) : args.from - std::min(first, args.from);
  ordered_json entries = ordered_json::array();
  for (uint64_t i = skipped; i < count; ++i) entries.push_back(JsonOfEntry(found.first + i, found.entries[i]));
  return entries;
}

ordered_json JsonOfInspection(const Inspection& found, const LogArgs& args) {
  const Identity& identity = *found.identity;
  const bool voted = found.hard.has_value();
  return {{"cell", identity.cell},
          {"member", identity.member.value()},
          {"disk", absl::StrCat(absl::Hex(identity.disk_high, absl::kZeroPad16), absl::Hex(identity.disk_low, absl::kZeroPad16))},
          {"version", found.version},
          {"term", voted ? ordered_json(found.hard->term.value()) : ordered_json()},
          {"vote", voted ? ordered_json(found.hard->vote.value()) : ordered_json()},
          {"snapshot", JsonOfSnapshot(found)},
          {"segments", JsonOfSegments(found)},
          {"first_index", found.first.value()},
          {"last_index", found.first.value() + found.entries.size() - 1},
          {"entries", JsonOfEntries(found, args)}};
}

std::string TextOfVote(const ordered_json& found) {
  if (found["term"].is_null()) return "term and vote cannot be read";
  const std::string vote = found["vote"] == 0 ? "no vote" : "vote for replica " + found["vote"].dump();
  return "term " + found["term"].dump() + ", " + vote;
}

std::string TextOfSnapshot(const ordered_json& snapshot) {
  if (snapshot.is_null()) return "no snapshot";
  const std::string time = TimeText(snapshot["cluster_time_ms"].get<int64_t>() * kMillisecond);
  return "snapshot at " + snapshot["index"].dump() + ": term " + snapshot["term"].dump() + ", cluster time " + time + ", " +
         snapshot["bytes"].dump() + " bytes, members " + TextOfMembers(snapshot["members"]);
}

void PrintInspection(const ordered_json& found) {
  std::printf("cell %s, replica %s, disk %s, format %s\n", Escaped(found["cell"].get<std::string>()).c_str(),
              found["member"].dump().c_str(), found["disk"].get<std::string>().c_str(), found["version"].dump().c_str());
  std::printf("%s\n%s\n", TextOfVote(found).c_str(), TextOfSnapshot(found["snapshot"]).c_str());
  TextTable segments;
  segments.Add({"SEGMENT", "BYTES", "ENTRIES", "USE"});
  for (const ordered_json& segment : found["segments"]) {
    const std::string first = segment["first_index"].dump();
    const std::string entries = first == "0" ? "none" : first + ".." + segment["last_index"].dump();
    segments.Add({segment["file"].get<std::string>(), segment["bytes"].dump(), entries, segment["use"].get<std::string>()});
  }
  TextTable log;
  log.Add({"INDEX", "TERM", "CLUSTER TIME", "KIND", "WHAT"});
  for (const ordered_json& entry : found["entries"]) log.Add(RowOfEntry(entry));
  std::printf("\n%s\n%s", segments.TakeLines().c_str(), log.TakeLines().c_str());
}

int RunInspect(const Context& context, const LogArgs& args) {
  net_real::StoredFiles stored;
  Inspection found;
  if (auto failure = LookInto(args.directory, &stored, &found)) return Report(context, *failure);
  const ordered_json json = JsonOfInspection(found, args);
  if (context.json) {
    std::printf("%s\n", JsonText(json, 2).c_str());
  } else {
    PrintInspection(json);
  }
  return ReportAll(context, RefusalsOf(found, args.directory));
}

// -------------------------------------------------------------------------------------------------------------------- verify

// `starts`: a replica can start from the directory, without that file.
Failure FailureOfRemark(const Remark& remark, const std::string& directory, bool starts) {
  const std::string file = FileName(remark.file) + " in " + directory;
  if (remark.kind == Remark::Kind::kForeign) {
    return {net_real::kExitDirectory, "foreign_file", file + " belongs to another replica",
            "move it elsewhere, because this replica would remove or overwrite it at startup"};
  }
  const std::string remedy = starts ? "check the disk; this replica can start without it"
                                    : "keep the directory as evidence and replace this member";
  if (remark.kind == Remark::Kind::kBadSnapshot) {
    return {net_real::kExitBadData, "corrupt_snapshot", file + " is damaged or truncated", remedy};
  }
  return {net_real::kExitBadData, "corrupt_log", file + " is damaged at offset " + std::to_string(remark.offset), remedy};
}

void WarnOfRemark(const Context& context, const Remark& remark, const std::string& directory) {
  const std::string file = FileName(remark.file) + " in " + directory;
  if (remark.kind == Remark::Kind::kTornVote) {
    return Warn(context, file + " is incomplete, which is normal after a crash",
                "startup rewrites it from the other vote file; if nothing has crashed, check the disk");
  }
  Warn(context,
       file + " has an incomplete write after offset " + std::to_string(remark.offset) + ", which is normal after a crash",
       "startup discards it; if nothing has crashed, check the disk");
}

int RunVerify(const Context& context, const LogArgs& args) {
  net_real::StoredFiles stored;
  Inspection found;
  if (auto failure = LookInto(args.directory, &stored, &found)) return Report(context, *failure);
  std::vector<Failure> failures = RefusalsOf(found, args.directory);
  const bool starts = failures.empty();
  if (found.snapshot.has_value()) {
    const std::optional<storage::Refusal> refusal = replica::CheckSavedCell(*found.snapshot);
    if (refusal.has_value()) failures.push_back(net_real::FailureOfHalt(refusal->why, refusal->problem, args.directory));
  }
  for (const Remark& remark : found.remarks) {
    if (IsDamage(remark.kind)) {
      failures.push_back(FailureOfRemark(remark, args.directory, starts));
    } else {
      WarnOfRemark(context, remark, args.directory);
    }
  }
  if (!failures.empty()) return ReportAll(context, failures);
  uint64_t bytes = 0;
  for (const FileInfo& file : stored.files) bytes += file.size;
  const ordered_json json = {{"files", stored.files.size()}, {"entries", found.entries.size()}, {"bytes", bytes}};
  if (context.json) {
    std::printf("%s\n", JsonText(json).c_str());
  } else {
    std::printf("ok: %s files, %s entries, %s bytes\n", json["files"].dump().c_str(), json["entries"].dump().c_str(),
                json["bytes"].dump().c_str());
  }
  return net_real::kExitOk;
}

}  // namespace

void AddLogVerbs(CLI::App& app, Context& context) {
  CLI::App* group = app.add_subcommand("log", "Examine a stopped replica's data directory (read-only)");
  group->require_subcommand(1);
  const auto args = std::make_shared<LogArgs>();
  const auto add = [&](const char* name, const char* help, int (*run)(const Context&, const LogArgs&)) {
    CLI::App* verb = group->add_subcommand(name, help);
    verb->add_option("DIR", args->directory, "The replica's --dir")->required()->type_name("DIR");
    verb->callback([args, run, &context] { context.run = [args, run, &context] { return run(context, *args); }; });
    return verb;
  };
  CLI::App* inspect = add("inspect", "Show the replica's identity, term, vote, snapshot and log entries", RunInspect);
  CLI::Option* from = inspect->add_option("--from", args->from, "Show all entries starting at this index")->type_name("N");
  inspect->add_option("--last", args->last, "Show the last N entries")
      ->capture_default_str()
      ->type_name("N")
      ->excludes(from);
  add("verify", "Run the startup checks, and also check files that startup skips", RunVerify);
}

}  // namespace bramah::cli
