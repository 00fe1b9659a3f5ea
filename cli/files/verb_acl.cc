// bramah acl PATH: shows and sets who may do what with a node, and keeps people from locking themselves out.
#include <cstdio>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "bramah/handle.h"
#include "bramah/recipes.h"
#include "cli/client/library.h"
#include "cli/client/acl_reader.h"
#include "cli/client/lock_out.h"
#include "cli/files/bypasses.h"
#include "cli/files/verbs.h"
#include "core/api/path.h"
#include "core/wire/utf8.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/context.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/shell_word.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;

struct AclArgs {
  std::string path;
  Acl acl;  // names; empty: as they are
  std::optional<uint64_t> if_generation;
  bool force = false;
  bool recursive = false;
  bool keep_restricted = false;
  bool only = false;

  bool sets() const { return !acl.read.empty() || !acl.write.empty() || !acl.change.empty(); }
};

// Warns of surprising effects of the names that were set for the node at `path`. Borrows everything.
class AclAdvisor {
 public:
  AclAdvisor(const Context& context, const AclReader& acls, const std::string& path, const Acl& names)
      : context_(context), acls_(acls), path_(path), names_(names) {}

  void Tell() {
    std::map<std::string, std::string> rights;  // by ACL
    const auto add = [&rights](const std::string& acl, const std::string& right) {
      if (!acl.empty()) rights[acl] += (rights[acl].empty() ? "" : " or ") + right;
    };
    add(names_.read, "read");
    add(names_.write, "write");
    add(names_.change, "change the ACL of");
    for (const auto& [acl, right] : rights) TellOf(acl, right, acls_.Read(acl));
  }

 private:
  void TellOf(const std::string& acl, const std::string& right, Listing listing) {
    const std::string list = acls_.NameOfList(acl);
    const std::string name = acls_.NameOf(path_);
    if (listing == Listing::kMissing || listing == Listing::kEmpty) {
      const std::string make =
          acls_.Exists("/acl") ? "" : QuotedLine({"bramah", "create", "--dir", acls_.NameOf("/acl")}) + " && ";
      Warn(context_,
           list + (listing == Listing::kMissing ? " does not exist" : " is empty") + ", so nobody may " + right + " " + name,
           "list the allowed principals, separated by spaces: " + make +
               QuotedLine({"bramah", "put", list, context_.principal}));
    } else if (listing == Listing::kOthers && acl == names_.change) {
      Warn(context_,
           "you may not change the ACL of " + name + " any more, because " + list + " does not list '" + context_.principal + "'",
           "ask a listed principal, or add yourself if you can write the list");
    }
  }

  const Context& context_;
  const AclReader& acls_;
  const std::string& path_;
  const Acl& names_;
};

// An empty name is not known: no ACL is called so.
void PrintJson(const std::string& path, uint64_t generation, const Acl& acl, bool readable) {
  const auto known = [](const std::string& name) { return name.empty() ? ordered_json() : ordered_json(name); };
  const ordered_json json = {{"path", path},
                             {"acl_generation", generation},
                             {"acl_read", known(acl.read)},
                             {"acl_write", known(acl.write)},
                             {"acl_change", known(acl.change)},
                             {"readable", readable}};
  std::printf("%s\n", JsonText(json, 2).c_str());
}

absl::Status SetOne(Session& session, const std::string& name, const Acl& names, std::optional<uint64_t> if_generation,
                    uint64_t* generation) {
  absl::StatusOr<Handle> node = Handle::Open(session, name, {.write = false, .change_acl = true});
  return node.ok() ? node->SetAcl(names, {.generation = if_generation}, generation) : node.status();
}

void TellAlso(const Context& context, const std::string& what) {
  if (!context.json) std::fprintf(stderr, "also %s\n", OneLine(what).c_str());
}

std::string NodesBelow(uint64_t count, const std::string& name) {
  return std::to_string(count) + (count == 1 ? " node below " : " nodes below ") + name;
}

// Sets the names, and closes the ways around them. `generation`: receives the node's new one.
std::optional<Failure> Set(const Context& context, Session& session, const AclReader& acls, const AclArgs& args,
                           const std::string& path, uint64_t* generation) {
  Closure closure;
  if (auto failure = CloseBypasses(acls, path, args.acl, args.force, &closure)) return failure;
  if (auto failure = args.force ? std::nullopt : RefuseLockOutByNames(acls, path, closure.names)) return failure;
  const std::string name = acls.NameOf(path);
  if (args.only) {
    const absl::Status status = SetOne(session, name, closure.names, args.if_generation, generation);
    if (!status.ok()) return FailureOf(status);
  } else {
    uint64_t skipped = 0;
    const TreeAclOptions options{args.recursive, args.force, args.if_generation, generation, args.keep_restricted, &skipped};
    const absl::StatusOr<uint64_t> below = SetTreeAcl(session, name, closure.names, options);
    if (!below.ok()) return FailureOf(below.status());
    if (*below > 0) TellAlso(context, "set the names of " + NodesBelow(*below, name));
    if (skipped > 0) Warn(context, "left out " + NodesBelow(skipped, name) + ", whose ACL you may not change", "ask the owner");
  }
  if (closure.names.change != args.acl.change) TellAlso(context, "set --change " + closure.names.change + ", which was everyone");
  for (const auto& [list, names] : closure.lists) {
    const absl::Status status = SetOne(session, acls.NameOf(list), names, std::nullopt, nullptr);
    if (!status.ok()) return FailureOf(status);
    TellAlso(context, "restricted " + acls.NameOf(list) + ", to which everyone could add itself");
  }
  return std::nullopt;
}

// `set`: the generation of names that were set. Who took the right to read from himself has done what he wanted.
absl::Status Show(const Context& context, Session& session, const AclArgs& args, const std::string& name, uint64_t set) {
  const absl::StatusOr<Stat> stat = session.GetStat(name);
  const bool unreadable = args.sets() && absl::IsPermissionDenied(stat.status());
  if (!stat.ok() && !unreadable) return stat.status();
  if (context.json) {
    unreadable ? PrintJson(args.path, set, args.acl, false) : PrintJson(args.path, stat->acl_generation, stat->acl, true);
  } else if (unreadable) {
    std::fprintf(stderr, "the ACL names are set; %s can no longer read them\n", OneLine(context.principal).c_str());
  } else {
    std::printf("read %s\nwrite %s\nchange %s\ngeneration %llu\n", Escaped(stat->acl.read).c_str(),
                Escaped(stat->acl.write).c_str(), Escaped(stat->acl.change).c_str(),
                static_cast<unsigned long long>(stat->acl_generation));
  }
  return absl::OkStatus();
}

// Sets the names that are given, and shows all three.
int RunAcl(const Context& context, const AclArgs& args) {
  GlobalName target;
  if (auto failure = (args.sets() ? ParseNode : ParseTarget)(args.path, &target)) return Report(context, *failure);
  for (const std::string* acl : {&args.acl.read, &args.acl.write, &args.acl.change}) {
    if (acl->empty() || IsCellName(*acl)) continue;
    return Report(context, {net_real::kExitUsage, IsUtf8(*acl) ? "bad_path" : "usage",
                            "'" + Escaped(*acl) + "' is not a valid ACL name",
                            "pass only NAME of the file /ls/<cell>/acl/NAME: 1 to 255 bytes of UTF-8, not '.' or '..'"});
  }
  if (const absl::Status status = CheckGlobals(context, target.cell); !status.ok()) return Finish(context, status);
  Options options = OptionsOf(context, target.cell);
  if (args.sets()) options.total_timeout = absl::InfiniteDuration();  // A tree may be of any size.
  absl::StatusOr<Session> session = OpenSession(options);
  if (!session.ok()) return Finish(context, session.status());
  const AclReader acls(*session, target.cell, context.principal);
  uint64_t generation = 0;
  if (auto failure = args.sets() ? Set(context, *session, acls, args, target.path, &generation) : std::nullopt)
    return Report(context, *failure);
  const absl::Status status = Show(context, *session, args, acls.NameOf(target.path), generation);
  if (status.ok() && args.sets()) AclAdvisor(context, acls, target.path, args.acl).Tell();
  return Finish(context, status);
}

}  // namespace

void AddAclVerb(CLI::App& app, Context& context) {
  CLI::App* verb = app.add_subcommand("acl", "Show or set the ACL names of a node");
  auto args = std::make_shared<AclArgs>();
  verb->add_option("path", args->path, "/ls/<cell>/...")->required()->type_name("PATH");
  // An unset variable must not pass for an omitted option, which leaves the node as open as it was.
  const auto named = [](const std::string& name) { return name.empty() ? "the name is empty" : ""; };
  verb->add_option("--read", args->acl.read, "ACL for reading the node")->check(named)->type_name("NAME");
  verb->add_option("--write", args->acl.write, "ACL for writing, locking and removing the node, and creating children")
      ->check(named)
      ->type_name("NAME");
  verb->add_option("--change", args->acl.change, "ACL for changing the node's ACL names")->check(named)->type_name("NAME");
  verb->add_option("--if-generation", args->if_generation, "Apply only if the ACL generation is N; omit it to finish a run")
      ->type_name("N");
  CLI::Option* const recursive =
      verb->add_flag("-r,--recursive", args->recursive, "Replace every name on the nodes below, not only 'everyone'");
  CLI::Option* const keep = verb->add_flag("--keep-restricted", args->keep_restricted, "Keep the other names of the nodes below");
  keep->excludes(recursive);
  verb->add_flag("--no-recursive", args->only, "Change no node below it, even if that stays open to everyone")
      ->excludes(recursive, keep);
  verb->add_flag("--force", args->force, "Skip nodes that you may not change, and accept a lock-out or a way around the names");
  verb->footer(
      "An ACL is the cell's file /acl/NAME, which lists principals separated by spaces or line breaks. 'everyone' and\n"
      "'nobody' need no file. A missing file counts as an empty list. New nodes inherit their directory's ACL names.\n"
      "Rights are checked at every call, event and grant; a holder keeps its lock.\n\n"
      "The names go to the node and to all nodes below it. If one of those has another name than 'everyone', nothing\n"
      "changes until an option says what becomes of it. Run an interrupted command again to finish it. A restriction leaves\n"
      "no way around it: if everyone may change a node's ACL names or edit a list that you name, that is restricted too.\n"
      "Exit 77: permission denied. Exit 75: a node below has another name; a way around would remain; or nobody could undo\n"
      "the change, or you could not and the node is the root, /acl or an ACL file.");
  verb->callback([args, &context] { context.run = [args, &context] { return RunAcl(context, *args); }; });
}

}  // namespace bramah::cli
