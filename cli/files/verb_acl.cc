// bramah acl PATH: shows and sets who may do what with a node, and keeps people from locking themselves out.
#include <cstdio>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_join.h"
#include "bramah/handle.h"
#include "cli/client/library.h"
#include "cli/files/acl_reader.h"
#include "cli/files/lock_out.h"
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
    if (!warned_ || !context_.json) WarnOfBypass(rights);  // programs that read JSON expect one object
  }

 private:
  // A restriction is void while every principal can edit its list or set other names.
  void WarnOfBypass(const std::map<std::string, std::string>& rights) {
    const std::string name = acls_.NameOf(path_);
    const std::string& change = names_.change;
    const std::string owners = change.empty() || change == "everyone" || change == "nobody" ? "NAME" : change;
    std::vector<std::string> ways;
    std::vector<std::string> commands;
    bool restricts = false;
    for (const auto& [acl, right] : rights) {
      restricts = restricts || acl != "everyone";
      if (acl == "everyone" || acl == "nobody") continue;
      const absl::StatusOr<Stat> list = acls_.GetStat("/acl/" + acl);
      if (!list.ok() || (list->acl.write != "everyone" && list->acl.change != "everyone")) continue;
      ways.push_back("add itself to " + acls_.NameOfList(acl));
      commands.push_back(QuotedLine({"bramah", "acl", acls_.NameOfList(acl), "--write", owners, "--change", owners}));
    }
    const absl::StatusOr<Stat> node = acls_.GetStat(path_);
    if (restricts && node.ok() && node->acl.change == "everyone") {
      ways.push_back("change the ACL of " + name);
      commands.push_back(QuotedLine({"bramah", "acl", name, "--change", owners}));
    }
    if (ways.empty()) return;
    Warn(context_, "every principal can still " + absl::StrJoin(ways, " or "),
         std::string(owners == "NAME" ? "restrict that too, with an ACL of your own as NAME: " : "restrict that too: ") +
             absl::StrJoin(commands, " && "));
  }

  void TellOf(const std::string& acl, const std::string& right, Listing listing) {
    const std::string list = acls_.NameOfList(acl);
    const std::string name = acls_.NameOf(path_);
    if (listing == Listing::kMissing || listing == Listing::kEmpty) {
      const std::string make =
          acls_.Exists("/acl") ? "" : QuotedLine({"bramah", "create", "--dir", acls_.NameOf("/acl")}) + " && ";
      warned_ = true;
      Warn(context_,
           list + (listing == Listing::kMissing ? " does not exist" : " is empty") + ", so nobody may " + right + " " + name,
           "list the allowed principals, separated by spaces: " + make +
               QuotedLine({"bramah", "put", list, context_.principal + " ..."}));
    } else if (listing == Listing::kOthers && acl == names_.change) {
      warned_ = true;
      Warn(context_,
           "you may not change the ACL of " + name + " any more, because " + list + " does not list '" + context_.principal + "'",
           "ask a listed principal, or add yourself if you can write the list");
    }
  }

  const Context& context_;
  const AclReader& acls_;
  const std::string& path_;
  const Acl& names_;
  bool warned_ = false;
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

absl::Status Set(Session& session, const AclArgs& args, const std::string& name, uint64_t* generation) {
  absl::StatusOr<Handle> node = Handle::Open(session, name, {.write = false, .change_acl = true});
  return node.ok() ? node->SetAcl(args.acl, {.generation = args.if_generation}, generation) : node.status();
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
  if (auto failure = ParseTarget(args.path, &target)) return Report(context, *failure);
  for (const std::string* acl : {&args.acl.read, &args.acl.write, &args.acl.change}) {
    if (acl->empty() || IsCellName(*acl)) continue;
    return Report(context, {net_real::kExitUsage, IsUtf8(*acl) ? "bad_path" : "usage",
                            "'" + Escaped(*acl) + "' is not a valid ACL name",
                            "pass only NAME of the file /ls/<cell>/acl/NAME: 1 to 255 bytes of UTF-8, not '.' or '..'"});
  }
  absl::StatusOr<Session> session = OpenSession(context, target.cell);
  if (!session.ok()) return Finish(context, session.status());
  const AclReader acls(*session, target.cell, context.principal);
  if (!args.force) {
    if (auto failure = RefuseLockOutByNames(acls, target.path, args.acl)) return Report(context, *failure);
  }
  const std::string name = FormatGlobalName(target.cell, target.path);
  uint64_t generation = 0;
  absl::Status status = args.sets() ? Set(*session, args, name, &generation) : absl::OkStatus();
  if (status.ok()) status = Show(context, *session, args, name, generation);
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
  verb->add_option("--if-generation", args->if_generation, "Apply only if the ACL generation is N")->type_name("N");
  verb->add_flag("--force", args->force, "Set --change even if that causes exit 75");
  verb->footer(
      "An ACL is the cell's file /acl/NAME, which lists principals separated by spaces or line breaks. 'everyone' and\n"
      "'nobody' need no file. A missing file counts as an empty list and causes a warning. New nodes inherit their\n"
      "directory's ACL names. Permissions are checked when a node is opened or removed, or its ACL names are set.\n"
      "A warning also appears while every principal can edit a list or change the node's ACL names.\n"
      "Exit 77: permission denied. Exit 75: nobody could undo the change, or you could not and the node is the root,\n"
      "/acl or an ACL file.");
  verb->callback([args, &context] { context.run = [args, &context] { return RunAcl(context, *args); }; });
}

}  // namespace bramah::cli
