// ls, cat, put, create, rm, stat: one session, one or two calls.
#include <unistd.h>

#include <cstdio>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/batch.h"
#include "bramah/handle.h"
#include "bramah/internal/client/outcome_status.h"
#include "bramah/internal/client/recipes/tree_listing.h"
#include "bramah/recipes.h"
#include "cli/client/library.h"
#include "cli/client/lock_out.h"
#include "cli/files/verbs.h"
#include "cli/process/loop.h"
#include "core/base/problem.h"
#include "core/lock/acl.h"
#include "core/wire/utf8.h"
#include "net_real/base/input.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/context.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/text.h"
#include "ui/terminal/text_table.h"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;

struct FileArgs {
  std::string path;
  std::string contents;
  bool has_contents = false;
  std::optional<uint64_t> if_generation;
  bool directory = false;
  bool ephemeral = false;
  bool owned = false;
  bool parents = false;
  bool both = false;
  int64_t delta = 0;
  std::optional<int64_t> min;
  std::optional<int64_t> max;
  bool stale = false;  // of any replica
  bool recursive = false;
  bool force = false;
  std::optional<std::string> sequencer;
};

// A verb's work in an open session; returns the exit code. `name` is the path as messages have it.
using Work = int (*)(const Context&, const FileArgs&, const std::string& name, Session&);

void Print(const ordered_json& json) { std::printf("%s\n", JsonText(json, 2).c_str()); }

void SetBytes(ordered_json& json, const std::string& bytes) {
  const bool text = IsUtf8(bytes);
  json["encoding"] = text ? "utf-8" : "base64";
  json["contents"] = text ? bytes : Base64(bytes);
}

// How a read is asked for, and of which entry the state was that any replica showed.
struct Reading {
  explicit Reading(const FileArgs& args) : options{.stale = args.stale, .as_of = &applied_index} {}
  void Print(ordered_json json) const {
    if (options.stale) json["applied_index"] = applied_index;
    cli::Print(json);
  }
  uint64_t applied_index = 0;
  const ReadOptions options;
};

// A directory may be large, and a list in braces would build an array for each field first.
ordered_json JsonOfChild(const Entry& child) {
  return ordered_json::object_t{{"name", child.name},
                                {"directory", child.directory},
                                {"ephemeral", child.ephemeral},
                                {"content_length", child.size},
                                {"content_generation", child.generation},
                                {"instance", child.instance}};
}

int List(const Context& context, const FileArgs& args, const std::string& name, Session& session) {
  const Reading reading(args);
  const absl::StatusOr<std::vector<Entry>> entries =
      args.recursive ? ListTree(session, name, reading.options).Get() : session.List(name, reading.options);
  if (!entries.ok()) return Finish(context, entries.status());
  if (!context.json) {
    for (const Entry& child : *entries) std::printf("%s%s\n", Escaped(child.name).c_str(), child.directory ? "/" : "");
    return net_real::kExitOk;
  }
  ordered_json json = {{"path", args.path}, {"children", ordered_json::array()}};
  for (const Entry& child : *entries) json["children"].push_back(JsonOfChild(child));
  reading.Print(std::move(json));
  return net_real::kExitOk;
}

int Cat(const Context& context, const FileArgs& args, const std::string& name, Session& session) {
  const Reading reading(args);
  const absl::StatusOr<File> file = session.Read(name, reading.options);
  if (!file.ok()) return Finish(context, file.status());
  if (!context.json) {
    std::fwrite(file->contents.data(), 1, file->contents.size(), stdout);
    return net_real::kExitOk;
  }
  ordered_json json = {{"path", args.path}, {"content_generation", file->generation},
                       {"checksum", absl::StrCat(absl::Hex(file->checksum, absl::kZeroPad16))}};
  SetBytes(json, file->contents);
  reading.Print(json);
  return net_real::kExitOk;
}

constexpr char kOperatorsFile[] = "/acl/operators";

// After `name` was written or removed. A caller who is not on the list of operators cannot correct it.
void WarnOfList(const Context& context, const std::string& name, const std::string& contents) {
  const std::string path = ParseGlobalName(name).value_or(GlobalName()).path;
  if (path == kOperatorsFile && !lock::Lists(contents, context.principal)) {
    Warn(context, "the list of operators does not include you, '" + Escaped(context.principal) + "'",
         "if that is a mistake, ask an operator, or see the section \"Operators\" of docs/certificates.md");
  }
}

// Checks a write of `contents` to the node `name`, or without them its removal.
std::optional<Failure> CheckLockOut(const Context& context, const FileArgs& args, const std::string& name, Session& session,
                                    const std::optional<std::string>& contents) {
  if (args.force) return std::nullopt;
  const GlobalName target = ParseGlobalName(name).value_or(GlobalName());
  return RefuseLockOutByContents(AclReader(session, target.cell, context.principal), target.path, contents);
}

// Commits `change` to the node `name` under --sequencer. With `parents`, its missing directories are created in the same way.
absl::StatusOr<Batch::Result> CommitFenced(Session& session, const FileArgs& args, const std::string& name, const Batch& change,
                                           bool parents) {
  const Batch fenced = Batch(change).IfHeld(*args.sequencer);
  absl::StatusOr<Batch::Result> result = fenced.Commit(session);
  if (!parents || !absl::IsNotFound(result.status())) return result;
  const std::string parent = name.substr(0, name.rfind('/'));
  result = CommitFenced(session, args, parent, Batch().CreateDirectory(parent), parents);
  return result.ok() || absl::IsAlreadyExists(result.status()) ? fenced.Commit(session) : result;
}

// Returns the first of the values that a batch of one change has resulted in.
template <class T>
absl::StatusOr<T> OnlyOf(const absl::StatusOr<Batch::Result>& result, std::vector<T> Batch::Result::*values) {
  if (!result.ok()) return result.status();
  return ((*result).*values).empty() ? T() : ((*result).*values).front();
}

// With a generation there is nothing to create: a file that is gone has changed.
absl::StatusOr<uint64_t> WriteNode(const FileArgs& args, const std::string& name, Session& session, bool* created) {
  if (!args.sequencer.has_value())
    return session.Write(name, args.contents, {.generation = args.if_generation, .parents = args.parents, .created = created});
  const Batch write = Batch().Write(name, args.contents, {args.if_generation});
  const absl::StatusOr<Batch::Result> result = CommitFenced(session, args, name, write, args.parents && !args.if_generation);
  *created = OnlyOf(result, &Batch::Result::created).value_or(false);
  return OnlyOf(result, &Batch::Result::generations);
}

int Put(const Context& context, const FileArgs& args, const std::string& name, Session& session) {
  if (auto failure = CheckLockOut(context, args, name, session, args.contents)) return Report(context, *failure);
  bool created = false;
  const absl::StatusOr<uint64_t> written = WriteNode(args, name, session, &created);
  if (!written.ok()) return Finish(context, written.status());
  if (context.json) Print({{"path", args.path}, {"created", created}, {"content_generation", *written}});
  WarnOfList(context, name, args.contents);
  return net_real::kExitOk;
}

absl::StatusOr<int64_t> AddToNode(const FileArgs& args, const std::string& name, Session& session, uint64_t* generation) {
  const Bounds bounds{args.min.value_or(INT64_MIN), args.max.value_or(INT64_MAX)};
  if (!args.sequencer.has_value()) return session.Add(name, args.delta, bounds, generation);
  const absl::StatusOr<Batch::Result> result = Batch().IfHeld(*args.sequencer).Add(name, args.delta, bounds).Commit(session);
  *generation = OnlyOf(result, &Batch::Result::generations).value_or(0);
  return OnlyOf(result, &Batch::Result::values);
}

// Counts in a file: what is not there yet is 0.
int AddNumber(const Context& context, const FileArgs& args, const std::string& name, Session& session) {
  uint64_t generation = 0;
  const absl::StatusOr<int64_t> sum = AddToNode(args, name, session, &generation);
  if (!sum.ok()) return Finish(context, sum.status());
  if (context.json) {
    Print({{"path", args.path},
           {"value", *sum},
           {"value_text", std::to_string(*sum)},  // for programs that keep numbers as floating point
           {"content_generation", generation}});
  } else {
    std::printf("%lld\n", static_cast<long long>(*sum));
  }
  return net_real::kExitOk;
}

void PrintCreated(const FileArgs& args, uint64_t instance) {
  Print({{"path", args.path}, {"instance", instance}, {"directory", args.directory}, {"ephemeral", args.ephemeral}});
}

int CreateFenced(const Context& context, const FileArgs& args, const std::string& name, Session& session) {
  const Batch create = args.directory ? Batch().CreateDirectory(name) : Batch().Create(name, args.contents);
  const absl::StatusOr<uint64_t> instance =
      OnlyOf(CommitFenced(session, args, name, create, args.parents), &Batch::Result::instances);
  if (instance.ok() && context.json) PrintCreated(args, *instance);
  if (instance.ok()) WarnOfList(context, name, args.contents);
  return Finish(context, instance.status());
}

int Create(const Context& context, const FileArgs& args, const std::string& name, Session& session) {
  const Lifetime lifetime = args.ephemeral ? Lifetime::kWhileOpen : args.owned ? Lifetime::kWithSession : Lifetime::kUntilRemoved;
  const absl::StatusOr<Handle> made = Handle::Open(session, name, {.create = bramah::Create::kMust,
                                                                   .directory = args.directory,
                                                                   .both = args.both,
                                                                   .lifetime = lifetime,
                                                                   .contents = args.contents,
                                                                   .parents = args.parents});
  if (!made.ok()) return Finish(context, made.status());
  WarnOfList(context, name, args.contents);
  const bool lasting = lifetime == Lifetime::kUntilRemoved;
  const auto announce = [&] {
    if (context.json) {
      PrintCreated(args, made->instance());
    } else if (!lasting) {
      std::printf("%s exists until this command ends\n", Escaped(args.path).c_str());
    }
    std::fflush(stdout);
  };
  if (lasting) {
    announce();
    return net_real::kExitOk;
  }
  if (AwaitSignal(announce, [&session] { return session.state() == SessionState::kEnded; }) != 0) return net_real::kExitOk;
  const std::string cause = "the session that owns " + args.path + " expired: " + Problem::FromLine(session.status().why).cause;
  return Report(context, {net_real::kExitLockLost, "session_expired", cause, "run the command again"});
}

Failure FailureOfRemoval(const absl::Status& status) {
  Failure failure = FailureOf(status);
  if (absl::IsNotFound(status)) failure.remedy = "check the path, which cannot have wildcards";
  return failure;
}

int Remove(const Context& context, const FileArgs& args, const std::string& name, Session& session) {
  if (auto failure = CheckLockOut(context, args, name, session, std::nullopt)) return Report(context, *failure);
  const RemoveOptions options{.force = args.force};
  const absl::Status removed = args.sequencer.has_value()
                                   ? Batch().IfHeld(*args.sequencer).Remove(name, options).Commit(session).status()
                                   : session.Remove(name, options);
  if (!removed.ok()) return Report(context, FailureOfRemoval(removed));
  if (context.json) Print({{"path", args.path}, {"removed", true}});
  WarnOfList(context, name, "");
  return net_real::kExitOk;
}

int RemoveRecursively(const Context& context, const FileArgs& args, const std::string& name, Session& session) {
  const absl::StatusOr<bramah::Stat> top = session.GetStat(name);
  if (top.ok() && top->children == 0) return Remove(context, args, name, session);
  // If this is the directory of ACLs, it contains the list of those who may write it.
  const std::string writers = name + "/" + (top.ok() ? top->acl.write : "");
  if (auto failure = CheckLockOut(context, args, writers, session, std::nullopt)) return Report(context, *failure);
  const bool has_operators = session.GetStat(name + "/operators").ok();
  const RemoveOptions options{.force = args.force};
  const absl::StatusOr<uint64_t> removed =
      args.sequencer.has_value() ? RemoveTreeIfHeld(session, name, *args.sequencer, options) : RemoveTree(session, name, options);
  if (!removed.ok()) {
    Failure failure = FailureOfRemoval(removed.status());
    if (top.ok()) failure.cause = "cannot remove all of " + name + ": " + failure.cause;
    return Report(context, failure);
  }
  if (context.json) Print({{"path", args.path}, {"removed", true}});
  if (has_operators) WarnOfList(context, name + "/operators", "");
  return net_real::kExitOk;
}

// What Chubby does not show of a node; programs may ask for it.
void AddHidden(const bramah::Stat& stat, ordered_json& json) {
  json["both"] = stat.both;
  json["owner"] = absl::StrCat(absl::Hex(stat.owner, absl::kZeroPad16));
  json["content_changed"] = stat.written_at;
  json["changed_at_ns"] = absl::ToUnixNanos(stat.changed);
  json["children_changed"] = stat.children_changed_at;
  json["children_made"] = stat.children_made;
}

int Stat(const Context& context, const FileArgs& args, const std::string& name, Session& session) {
  const Reading reading(args);
  const absl::StatusOr<bramah::Stat> stat = session.GetStat(name, reading.options);
  if (!stat.ok()) return Finish(context, stat.status());
  ordered_json json = {{"path", args.path},
                       {"directory", stat->directory},
                       {"ephemeral", stat->ephemeral},
                       {"instance", stat->instance},
                       {"content_generation", stat->generation},
                       {"content_length", stat->size},
                       {"checksum", absl::StrCat(absl::Hex(stat->checksum, absl::kZeroPad16))},
                       {"child_count", stat->children},
                       {"acl_generation", stat->acl_generation},
                       {"acl_read", stat->acl.read},
                       {"acl_write", stat->acl.write},
                       {"acl_change", stat->acl.change},
                       {"lock_mode", stat->lock_holders == 0 ? "free" : stat->lock_shared ? "shared" : "exclusive"},
                       {"lock_generation", stat->fence},
                       {"lock_permits", stat->permits},
                       {"lock_holders", stat->lock_holders},
                       {"lock_waiters", stat->lock_waiters}};
  if (context.json) {
    AddHidden(*stat, json);
    reading.Print(json);
    return net_real::kExitOk;
  }
  TextTable table;
  for (const auto& [key, value] : json.items()) table.Add({key, value.is_string() ? value.get<std::string>() : value.dump()});
  table.Print();
  return net_real::kExitOk;
}

// The contents of an ACL are text, whatever the editor made of it: with a byte-order mark its first name would be another.
std::optional<Failure> TakeContents(const GlobalName& target, FileArgs& args) {
  const Failure too_large{net_real::kExitBadData, "too_large",
                          "the contents exceed " + std::to_string(kContentBytesMax) + " bytes",
                          "store less data, or a reference to it"};
  if (!args.has_contents || args.contents == "-") {
    if (auto failure = net_real::ReadInput(STDIN_FILENO, "standard input", kContentBytesMax, &args.contents))
      return failure->code == too_large.code ? too_large : failure;
    if (target.path.starts_with("/acl/")) {
      if (auto failure = net_real::DecodeText("standard input", &args.contents)) return failure;
    }
  }
  if (args.contents.size() > kContentBytesMax) return too_large;
  if (!args.has_contents && args.contents.empty())
    return UsageFailure("there is no VALUE, and standard input is empty", "to write an empty file, pass \"\" or - as the VALUE");
  return RefuseBadPrincipals(target.path, args.contents);
}

// The sequencer comes first: if its variable is unset and unquoted, the option has taken the path.
std::optional<Failure> ParseArguments(const FileArgs& args, GlobalName* target) {
  if (auto failure = CheckSequencerForm(args.sequencer)) return failure;
  return ParseTarget(args.path, target);
}

int RunVerb(const Context& context, const FileArgs& args, Work work) {
  GlobalName target;
  if (auto failure = ParseArguments(args, &target)) return Report(context, *failure);
  if (const absl::Status status = CheckGlobals(context, target.cell); !status.ok()) return Finish(context, status);
  Options options = OptionsOf(context, target.cell);
  options.only_stale = args.stale;
  // A tree may be of any size, so --timeout applies to each call instead of all together.
  if (args.recursive) options.total_timeout = absl::InfiniteDuration();
  absl::StatusOr<Session> session = OpenSession(options);
  if (!session.ok()) return Finish(context, session.status());
  return work(context, args, FormatGlobalName(target.cell, target.path), *session);
}

// Checks what can be checked before a cell is asked.
int RunPut(const Context& context, FileArgs args) {
  GlobalName target;
  if (auto failure = ParseArguments(args, &target)) return Report(context, *failure);
  if (auto failure = TakeContents(target, args)) return Report(context, *failure);
  return RunVerb(context, args, Put);
}

int RunRemove(const Context& context, const FileArgs& args) {
  if (!args.recursive) return RunVerb(context, args, Remove);
  GlobalName target;
  if (auto failure = ParseArguments(args, &target)) return Report(context, *failure);
  if (target.path == "/") return Finish(context, StatusOf(v1::ROOT_IS_PERMANENT, args.path));
  return RunVerb(context, args, RemoveRecursively);
}

int RunCreate(const Context& context, FileArgs args) {
  if (args.directory && args.has_contents && !args.both)
    return Report(context, UsageFailure("a directory has no contents", "omit --dir or VALUE, or add --both"));
  if (args.both && !args.directory) return Report(context, UsageFailure("--both requires --dir", "add --dir"));
  if (args.owned && (args.directory || args.ephemeral))
    return Report(context, UsageFailure("--owned cannot be combined with --dir or --ephemeral", "omit one of them"));
  if (args.directory && args.ephemeral)
    return Report(context, UsageFailure("--dir cannot be combined with --ephemeral", "omit one of them"));
  if (args.sequencer.has_value() && (args.ephemeral || args.owned || args.both))
    return Report(context,
                  UsageFailure("--sequencer cannot be combined with --ephemeral, --owned or --both", "omit one of them"));
  GlobalName target;
  if (auto failure = ParseArguments(args, &target)) return Report(context, *failure);
  if (args.has_contents) {
    if (auto failure = TakeContents(target, args)) return Report(context, *failure);
  }
  return RunVerb(context, args, args.sequencer.has_value() ? CreateFenced : Create);
}

CLI::App* AddVerb(CLI::App& app, Context& context, const std::string& name, const std::string& help,
                  std::shared_ptr<FileArgs> args, Work work) {
  CLI::App* verb = app.add_subcommand(name, help);
  verb->add_option("path", args->path, "/ls/<cell>/...")->required()->type_name("PATH");
  verb->callback([args, work, &context] { context.run = [args, work, &context] { return RunVerb(context, *args, work); }; });
  return verb;
}

CLI::App* AddReadVerb(CLI::App& app, Context& context, const std::string& name, const std::string& help, Work work,
                      const std::shared_ptr<FileArgs>& args = std::make_shared<FileArgs>()) {
  CLI::App* const verb = AddVerb(app, context, name, help, args, work);
  const auto set = [args](const std::string& mode) { args->stale = mode == "stale"; };
  verb->add_option_function<std::string>("--read", set, "current: linearizable; stale: from any replica, even without a quorum")
      ->check(CLI::IsMember({"current", "stale"}))
      ->type_name("MODE")
      ->default_str("current");
  return verb;
}

void AddContents(CLI::App& verb, const std::shared_ptr<FileArgs>& args, const std::string& help) {
  const auto set = [args](const std::string& text) {
    args->contents = text;
    args->has_contents = true;
  };
  verb.add_option_function<std::string>("value", set, help)->type_name("VALUE");
  verb.add_flag("--parents", args->parents, "Create missing parent directories");
  verb.add_flag("--force", args->force, "Write an ACL file even if that locks you out");
}

}  // namespace

void AddFileVerbs(CLI::App& app, Context& context) {
  auto ls_args = std::make_shared<FileArgs>();
  CLI::App* ls = AddReadVerb(app, context, "ls", "List the children of a directory", List, ls_args);
  ls->add_flag("-R,-r,--recursive", ls_args->recursive, "Also list everything below them");
  AddReadVerb(app, context, "cat", "Print the contents of a file", Cat);
  auto add_args = std::make_shared<FileArgs>();
  CLI::App* add = AddVerb(app, context, "add", "Add to the integer in a file and print the result", add_args, AddNumber);
  add->add_option("delta", add_args->delta, "Amount to add; put -- before a negative amount")->required()->type_name("INTEGER");
  add->add_option("--min", add_args->min, "Fail if the result would be below this")->type_name("INTEGER");
  add->add_option("--max", add_args->max, "Fail if the result would be above this")->type_name("INTEGER");
  AddSequencerOption(*add, add_args->sequencer);
  auto put_args = std::make_shared<FileArgs>();
  CLI::App* put = AddVerb(app, context, "put", "Set the contents of a file, creating it if needed", put_args, Put);
  AddContents(*put, put_args, "Contents; - reads standard input, and so does no value, which rejects an empty input");
  put->add_option("--if-generation", put_args->if_generation, "Write only if the content generation is N")->type_name("N");
  AddSequencerOption(*put, put_args->sequencer);
  put->callback([put_args, &context] { context.run = [put_args, &context] { return RunPut(context, *put_args); }; });
  auto create_args = std::make_shared<FileArgs>();
  CLI::App* create = AddVerb(app, context, "create", "Create a file or directory; its parent must exist", create_args, Create);
  AddContents(*create, create_args, "Initial contents; - for standard input");
  create->add_flag("--dir", create_args->directory, "Create a directory");
  create->add_flag("--ephemeral", create_args->ephemeral,
                   "Create a file that exists while any client has it open, and keep it open until a signal arrives");
  create->add_flag("--owned", create_args->owned,
                   "Create a file that is removed when this command's session ends, and run until a signal arrives");
  create->add_flag("--both", create_args->both, "With --dir: create a directory that also has contents");
  AddSequencerOption(*create, create_args->sequencer);
  create->callback(
      [create_args, &context] { context.run = [create_args, &context] { return RunCreate(context, *create_args); }; });
  auto rm_args = std::make_shared<FileArgs>();
  CLI::App* rm = AddVerb(app, context, "rm", "Remove a file or a directory", rm_args, Remove);
  rm->add_flag("-r,--recursive", rm_args->recursive,
               "Also remove everything below it; stop at the first error");
  rm->add_flag("--force", rm_args->force, "Remove a file even if its lock is held, or an ACL even if that locks you out");
  AddSequencerOption(*rm, rm_args->sequencer);
  rm->callback([rm_args, &context] { context.run = [rm_args, &context] { return RunRemove(context, *rm_args); }; });
  AddReadVerb(app, context, "stat", "Show a node's metadata and lock state", Stat);
}

}  // namespace bramah::cli
