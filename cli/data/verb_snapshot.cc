// bramah snapshot: backups of a cell, and a new cell made of one.
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <system_error>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "cli/client/cell_status.h"
#include "cli/client/session.h"
#include "cli/data/backup_file.h"
#include "cli/data/restoration.h"
#include "cli/data/verbs.h"
#include "core/backup/backup.h"
#include "core/cell/invariants.h"
#include "net_real/base/clock.h"
#include "net_real/disk/directory.h"
#include "net_real/disk/stored_files.h"
#include "net_real/query/state_reader.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/context.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/output_file.h"
#include "ui/terminal/text.h"
#include "ui/terminal/text_table.h"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;

// A replica that makes a large state ready says so all the time; one that is silent for so long is gone.
constexpr Duration kReplicaPatience = 10 * kSecond;
constexpr Duration kDownloadToldEvery = kSecond;
constexpr size_t kShownMax = 1'000;  // differences, as text

ordered_json JsonOfBackup(const backup::Backup& backup) {
  ordered_json members = ordered_json::array();
  for (const v1::Member& member : backup.configuration.members()) members.push_back({{"id", member.id()}, {"endpoint", member.endpoint()}});
  ordered_json json = {{"cell", backup.cell.name()},
                       {"cell_id", absl::StrCat(absl::Hex(backup.cell.id(), absl::kZeroPad16))},
                       {"incarnation", backup.configuration.incarnation()},
                       {"index", backup.meta.index.value()},
                       {"term", backup.meta.term.value()},
                       {"replica", backup.from.value()},
                       {"nodes", backup.cell.node_count()},
                       {"sessions", backup.cell.session_count()},
                       {"digest", absl::StrCat(absl::Hex(backup.cell.digest(), absl::kZeroPad16))},
                       {"members", members}};
  if (const zk::Store* const store = backup.cell.zookeeper()) {
    json["zookeeper"] = {{"znodes", store->tree().nodes().size()}, {"sessions", store->sessions().size()}};
  }
  return json;
}

void PrintSummary(const Context& context, const std::string& file, const backup::Backup& backup) {
  if (context.json) {
    std::printf("%s\n", JsonText(JsonOfBackup(backup), 2).c_str());
    return;
  }
  std::printf("%s: cell %s, id %s, incarnation %u\n", Escaped(file).c_str(), Escaped(backup.cell.name()).c_str(),
              absl::StrCat(absl::Hex(backup.cell.id(), absl::kZeroPad16)).c_str(), backup.configuration.incarnation());
  std::printf("after entry %llu of term %llu, from replica %u: %zu nodes, %zu sessions\n",
              static_cast<unsigned long long>(backup.meta.index.value()), static_cast<unsigned long long>(backup.meta.term.value()),
              backup.from.value(), backup.cell.node_count(), backup.cell.session_count());
  if (const zk::Store* const store = backup.cell.zookeeper()) {
    std::printf("ZooKeeper data: %zu znodes, %zu sessions\n", store->tree().nodes().size(), store->sessions().size());
  }
  for (const v1::Member& member : backup.configuration.members()) {
    std::printf("member %u at %s\n", member.id(), Escaped(member.endpoint()).c_str());
  }
}

// -------------------------------------------------------------------------------------------------------------- save

// Writes what a replica gives out into a backup file.
class Download {
 public:
  Download(const Context& context, OutputFile& file, std::string cell, const v1::StatusReply& from)
      : context_(context), file_(file), cell_(std::move(cell)), from_(from.member()), of_tls_(from.tls().mode() == "require") {}

  std::optional<Failure> Take(const v1::SnapshotChunk& part) {
    if (part.offset() == 0) {
      if (auto failure = Begin(part)) return failure;
    }
    hasher_.Add(part.data());
    if (auto failure = file_.Write(part.data())) return failure;
    bytes_ = part.offset() + part.data().size();
    Tell(part.total());
    if (bytes_ < part.total() || hasher_.value() == part.checksum()) return std::nullopt;
    return Failure{net_real::kExitBadData, "damaged",
                   "the backup from replica " + std::to_string(from_.value()) + " does not match its checksum",
                   "retry; if the error persists, test the memory of both machines"};
  }

  const v1::SnapshotChunk& first() const { return first_; }
  uint64_t bytes() const { return header_bytes_ + bytes_; }

 private:
  std::optional<Failure> Begin(const v1::SnapshotChunk& part) {
    first_ = part;
    first_.clear_data();
    if (of_tls_) backup::MarkAsOfTls(*first_.mutable_configuration());
    hasher_ = Hasher64();
    const std::string header = backup::HeaderOf(first_, cell_, from_);
    header_bytes_ = header.size();
    if (auto failure = file_.Begin(header.size() + part.total())) return failure;
    return file_.Write(header);
  }

  void Tell(uint64_t total) {
    if (context_.json || net_real::Now() - told_at_ < kDownloadToldEvery) return;
    told_at_ = net_real::Now();
    std::fprintf(stderr, "%llu of %llu MiB\n", static_cast<unsigned long long>(bytes_ >> 20), static_cast<unsigned long long>(total >> 20));
  }

  const Context& context_;
  OutputFile& file_;
  const std::string cell_;
  const ReplicaId from_;
  const bool of_tls_;
  v1::SnapshotChunk first_;
  Hasher64 hasher_;
  uint64_t header_bytes_ = 0;
  uint64_t bytes_ = 0;
  Time told_at_ = net_real::Now();
};

// Members may have come since the user wrote the endpoints down.
std::vector<std::string> EndpointsOf(const Context& context, const v1::Outcome& members) {
  std::vector<std::string> endpoints = context.endpoints;
  for (const v1::Member& member : members.configuration().members()) {
    const bool known = std::ranges::contains(endpoints, member.endpoint());
    if (!known && !member.endpoint().empty()) endpoints.push_back(member.endpoint());
  }
  return endpoints;
}

// Who has left the cell, or is cut off from it, would never have what is asked for.
bool KeepsUp(const v1::Outcome& members, uint32_t id) {
  return std::any_of(members.members().begin(), members.members().end(), [id](const v1::MemberState& member) {
    return member.id() == id && (member.leads() || member.silent_ns() <= kSilenceTold);
  });
}

// A replica writes a snapshot before it sends it.
bool CanWrite(const v1::StatusReply& reply) {
  const auto hangs = [](const v1::Counter& counter) { return counter.name() == "disk_busy_seconds" && counter.value() > 0; };
  return !reply.lacks_room() && std::ranges::none_of(reply.counters(), hangs);
}

// Who can write, and costs the cell least: a follower, and of these the one that has applied most.
const net_real::ReplicaStatus* ChooseSource(const CellStatus& status, const v1::Outcome& members) {
  const net_real::ReplicaStatus* best = nullptr;
  const auto worth = [&](const net_real::ReplicaStatus& replica) {
    return std::tuple(CanWrite(replica.reply), replica.reply.member() != status.master, replica.reply.applied_index());
  };
  for (const net_real::ReplicaStatus& replica : status.replicas) {
    const bool of_cell = replica.reachable && replica.reply.configuration().origin() == members.configuration().origin();
    const bool fits = of_cell && KeepsUp(members, replica.reply.member());
    if (fits && (best == nullptr || worth(replica) > worth(*best))) best = &replica;
  }
  return best;
}

bool IsFileOfReplica(const std::string& path) {
  std::error_code error;
  const std::filesystem::path file = std::filesystem::canonical(path, error);
  return !error && ParseFileName(file.filename().string()).has_value() &&
         std::filesystem::exists(file.parent_path() / FileName({FileKind::kIdentity, 0}), error);
}

// The file may be the last copy of acknowledged writes.
std::optional<Failure> RefuseToReplace(const std::string& path, const backup::Version& next) {
  std::error_code error;
  backup::Backup present;
  if (path == "-" || !std::filesystem::is_regular_file(path, error) || ReadBackup(path, present).has_value()) return std::nullopt;
  switch (backup::SuccessionOf(next, backup::VersionOf(present))) {
    case backup::Succession::kSameOrLater: return std::nullopt;
    case backup::Succession::kOlder:
      return Failure{net_real::kExitConflict, "newer_backup",
                     absl::StrCat(Escaped(path), " holds a later state of this cell, after entry ", present.meta.index.value(),
                                  " of term ", present.meta.term.value()),
                     "restore from that file; name another one, or add --force to replace it"};
    case backup::Succession::kOtherCell: break;
  }
  const std::string whose = present.cell.id() == next.cell_id
                                ? "this cell at other addresses, so one of the two may be a copy"
                                : absl::StrCat("another cell, '", Escaped(present.cell.name()), "' with the id ",
                                               absl::Hex(present.cell.id(), absl::kZeroPad16));
  return Failure{net_real::kExitConflict, "other_backup", Escaped(path) + " is a backup of " + whose,
                 "check the endpoints; name another file, or add --force to replace it"};
}

int SaveCell(const Context& context, const std::string& path, bool force) {
  CellSession session(context, "local");
  if (auto failure = session.Open()) return Report(context, *failure);
  v1::Command question;
  question.set_kind(v1::GET_MEMBERS);
  v1::Outcome now;  // everything that was acknowledged before is in the state after this entry
  if (auto failure = session.Call(question, "the list of members", &now)) return Report(context, *failure);
  const CellStatus status = AskCell(EndpointsOf(context, now), std::min(context.timeout, kStatusPatience), context.tls);
  const net_real::ReplicaStatus* const source = ChooseSource(status, now);
  if (source == nullptr) {
    return Report(context, {net_real::kExitUnavailable, "unreachable", "no up-to-date replica has reported its status",
                            "see 'bramah status', and run the command again"});
  }
  OutputFile file;
  if (auto failure = file.OpenToReplace(path)) return Report(context, *failure);
  Download download(context, file, status.cell, source->reply);
  const Duration patience = std::max(context.timeout, kReplicaPatience);
  const auto take = [&download](const v1::SnapshotChunk& part) { return download.Take(part); };
  if (auto failure = net_real::ReadState(source->endpoint, now.applied_index(), patience, take, context.tls, context.principal,
                                         &now.configuration())) {
    return Report(context, *failure);
  }
  const backup::Version saved{source->cell, source->reply.cell_id(), now.configuration(), Term(download.first().last_term()),
                              LogIndex(download.first().last_index())};
  if (auto failure = force ? std::nullopt : RefuseToReplace(path, saved)) return Report(context, *failure);
  if (auto failure = file.Finish()) return Report(context, *failure);
  if (context.json) {
    const ordered_json line = {{"file", path},
                               {"cell", status.cell},
                               {"index", download.first().last_index()},
                               {"replica", source->reply.member()},
                               {"bytes", download.bytes()}};
    std::printf("%s\n", JsonText(line).c_str());
  } else {
    std::printf("%s: cell %s after entry %llu, %llu bytes from replica %u\n", Escaped(path).c_str(), Escaped(status.cell).c_str(),
                static_cast<unsigned long long>(download.first().last_index()), static_cast<unsigned long long>(download.bytes()),
                source->reply.member());
  }
  return net_real::kExitOk;
}

// What is left of a cell that lost its majority for ever.
int SaveDirectory(const Context& context, const std::string& path, const std::string& directory, bool force) {
  net_real::StoredFiles stored;
  if (auto failure = net_real::ReadStoredFiles(directory, &stored)) return Report(context, *failure);
  const storage::Inspection inspection = storage::Inspect(stored.files, stored.contents);
  backup::Backup backup;
  if (const auto problem = backup::OfReplica(inspection, backup)) {
    return Report(context, {net_real::kExitDirectory, "no_state", Escaped(directory) + " " + problem->cause, problem->remedy});
  }
  if (auto failure = force ? std::nullopt : RefuseToReplace(path, backup::VersionOf(backup))) return Report(context, *failure);
  for (const FileInfo& file : stored.files) {
    if (file.id != FileId{FileKind::kMark, static_cast<uint64_t>(Mark::kStale)}) continue;
    Warn(context, Escaped(directory) + " is an older copy, and lacks acknowledged writes",
         "use a replica that has not stopped as stale");
  }
  for (const storage::Refusal& refusal : inspection.refusals) {
    Warn(context, "skipped damaged data: " + refusal.problem.cause, "compare with another replica's directory");
  }
  Warn(context,
       "this backup has the state of replica " + std::to_string(backup.from.value()) + " up to entry " +
           std::to_string(backup.meta.index.value()) + " of term " + std::to_string(backup.meta.term.value()) +
           ", and lacks any write that was acknowledged without that replica",
       "use the replica with the latest log, which 'bramah status' names");
  if (std::error_code error; std::filesystem::exists(directory + "/" + net_real::kRequiresTls, error))
    backup::MarkAsOfTls(backup.meta.configuration);
  if (auto failure = WriteWholeFile(path, backup::Write(backup))) return Report(context, *failure);
  PrintSummary(context, path, backup);
  return net_real::kExitOk;
}

// -------------------------------------------------------------------------------------------------------------- look

int RunInfo(const Context& context, const std::string& path) {
  backup::Backup backup;
  if (auto failure = ReadBackup(path, backup)) return Report(context, *failure);
  PrintSummary(context, path, backup);
  return net_real::kExitOk;
}

int RunVerify(const Context& context, const std::string& path) {
  backup::Backup backup;
  if (auto failure = ReadBackup(path, backup)) return Report(context, *failure);
  const std::optional<std::string> violation = cell::CheckSavedState(backup.cell.View());
  if (violation.has_value() || backup.cell.digest() != backup.cell.DigestSlow()) {
    return Report(context,
                  {net_real::kExitBadData, "inconsistent", Escaped(path) + " is inconsistent: " + violation.value_or("digest"),
                   "keep it for diagnosis, and use another backup"});
  }
  if (context.json) {
    std::printf("%s\n", JsonText(ordered_json{{"file", path}, {"good", true}}).c_str());
  } else {
    std::printf("%s is intact: %s\n", Escaped(path).c_str(), NodesText(backup).c_str());
  }
  return net_real::kExitOk;
}

const char* Word(backup::Difference::Kind kind) {
  switch (kind) {
    case backup::Difference::kOnlyInFirst: return "removed";
    case backup::Difference::kOnlyInSecond: return "added";
    case backup::Difference::kContents: return "contents";
    case backup::Difference::kAcl: return "acl";
    case backup::Difference::kKind: return "kind";
  }
  return "unknown";
}

int RunDiff(const Context& context, const std::string& first, const std::string& second) {
  backup::Backup a;
  backup::Backup b;
  if (auto failure = ReadBackup(first, a)) return Report(context, *failure);
  if (auto failure = ReadBackup(second, b)) return Report(context, *failure);
  const std::vector<backup::Difference> differences = backup::Compare(a, b);
  if (context.json) {
    ordered_json list = ordered_json::array();
    for (const backup::Difference& difference : differences) list.push_back({{"path", difference.path}, {"change", Word(difference.kind)}});
    std::printf("%s\n", JsonText(ordered_json{{"differences", list}}, 2).c_str());
    return net_real::kExitOk;
  }
  TextTable table;
  for (size_t i = 0; i < std::min(differences.size(), kShownMax); ++i)
    table.Add({Word(differences[i].kind), differences[i].path});
  table.Print();
  if (differences.size() > kShownMax) std::printf("and %zu more; -o json lists all\n", differences.size() - kShownMax);
  if (differences.empty()) std::printf("both have the same nodes\n");
  return net_real::kExitOk;
}

}  // namespace

void AddSnapshotVerbs(CLI::App& app, Context& context) {
  CLI::App* group = app.add_subcommand("snapshot", "Back up and restore a cell");
  group->require_subcommand(1);
  const auto add_file = [](CLI::App* verb, const char* name, const char* help) {
    auto path = std::make_shared<std::string>();
    verb->add_option(name, *path, help)->required()->type_name("FILE");
    return path;
  };
  CLI::App* save = group->add_subcommand("save", "Back up a running cell or a stopped replica to a file");
  auto to = add_file(save, "FILE", "Output file, replaced only once the new backup is complete; - for standard output");
  auto directory = std::make_shared<std::string>();
  save->add_option("--dir", *directory, "Read a stopped replica's data directory instead, after loss of quorum")
      ->type_name("DIR");
  auto force = std::make_shared<bool>(false);
  save->add_flag("--force", *force, "Replace FILE even if it is a later backup, or one of another cell");
  save->callback([to, directory, force, &context] {
    context.run = [to, directory, force, &context] {
      if (*to == "-" && isatty(STDOUT_FILENO) != 0)
        return Report(context, UsageFailure("cannot write a backup to a terminal", "name a file, or redirect standard output"));
      if (IsFileOfReplica(*to))
        return Report(context, UsageFailure(Escaped(*to) + " is a file of the replica", "name a file in another directory"));
      return directory->empty() ? SaveCell(context, *to, *force) : SaveDirectory(context, *to, *directory, *force);
    };
  });
  CLI::App* info = group->add_subcommand("info", "Show a backup's metadata");
  auto shown = add_file(info, "FILE", "A backup");
  info->callback([shown, &context] { context.run = [shown, &context] { return RunInfo(context, *shown); }; });
  CLI::App* verify = group->add_subcommand("verify", "Check that a backup is complete and consistent");
  auto checked = add_file(verify, "FILE", "A backup");
  verify->callback([checked, &context] { context.run = [checked, &context] { return RunVerify(context, *checked); }; });
  CLI::App* diff = group->add_subcommand("diff", "Show which nodes differ between two backups");
  auto first = add_file(diff, "FIRST", "Earlier backup");
  auto second = add_file(diff, "SECOND", "Later backup");
  diff->callback([first, second, &context] { context.run = [first, second, &context] { return RunDiff(context, *first, *second); }; });
  AddRestoreVerb(*group, context);
  AddImportVerb(*group, context);
}

}  // namespace bramah::cli
