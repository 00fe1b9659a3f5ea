// znode ls, cat, stat: their options and output.
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/time/time.h"
#include "cli/client/library.h"
#include "cli/znode/verbs.h"
#include "cli/znode/znode_listing.h"
#include "cli/znode/znode_reader.h"
#include "core/wire/utf8.h"
#include "core/zk/store/acl.h"
#include "core/zk/store/path.h"
#include "net_real/base/endpoint.h"
#include "net_real/base/input.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/context.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/text.h"
#include "ui/terminal/text_table.h"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;

constexpr size_t kDigestFileBytesMax = 64 << 10;

struct ZnodeArgs {
  std::string path;
  std::string ports;
  std::optional<std::string> digest_file;
  ZnodeListOptions list;
};

// Reads and prints. A failure may follow the output.
using ZnodeWork = std::optional<Failure> (*)(const Context&, const ZnodeArgs&, const ReadZnodes&);

std::string ZnodeDate(int64_t ms) {
  return absl::FormatTime("%Y-%m-%dT%H:%M:%E3SZ", absl::FromUnixMillis(ms), absl::UTCTimeZone());
}

// In zkCli's letters and order.
std::string ZnodePermissions(int32_t bits) {
  constexpr std::pair<uint8_t, char> kLetters[] = {
      {zk::kMayCreate, 'c'}, {zk::kMayDelete, 'd'}, {zk::kMayRead, 'r'}, {zk::kMayWrite, 'w'}, {zk::kMayAdminister, 'a'}};
  std::string letters;
  for (const auto& [bit, letter] : kLetters) {
    if ((bits & bit) != 0) letters += letter;
  }
  return letters;
}

ordered_json ZnodeStatJson(const ZnodeStat& stat) {
  return {{"czxid", absl::StrCat(absl::Hex(stat.czxid, absl::kZeroPad16))},
          {"mzxid", absl::StrCat(absl::Hex(stat.mzxid, absl::kZeroPad16))},
          {"pzxid", absl::StrCat(absl::Hex(stat.pzxid, absl::kZeroPad16))},
          {"ctime", ZnodeDate(stat.ctime_ms)},
          {"mtime", ZnodeDate(stat.mtime_ms)},
          {"version", stat.version},
          {"cversion", stat.cversion},
          {"aversion", stat.aversion},
          {"ephemeral_owner", absl::StrCat(absl::Hex(stat.ephemeral_owner, absl::kZeroPad16))},
          {"data_length", stat.data_length},
          {"child_count", stat.child_count}};
}

void PrintZnodeListingAsJson(const ZnodeArgs& args, const ZnodeListing& listing) {
  ordered_json json = {{"path", args.path}, {"children", ordered_json::array()}, {"skipped", ordered_json::array()}};
  for (const ListedZnode& znode : listing.znodes) {
    ordered_json child = {{"name", zk::NameOf(znode.path)}, {"path", znode.path}};
    if (args.list.stats) child.update(ZnodeStatJson(znode.stat));
    json["children"].push_back(std::move(child));
  }
  for (const SkippedZnode& znode : listing.skipped) json["skipped"].push_back({{"path", znode.path}, {"code", znode.why.code}});
  std::puts(JsonText(json, 2).c_str());
}

void PrintZnodeListing(const Context& context, const ZnodeArgs& args, const ZnodeListing& listing) {
  TextTable table;
  if (args.list.stats) table.AlignRight(0, 1);
  for (const auto& [path, stat] : listing.znodes) {
    TextTable::Row row;
    if (args.list.stats) {
      row = {std::to_string(stat.data_length), std::to_string(stat.child_count), ZnodeDate(stat.mtime_ms),
             stat.ephemeral_owner == 0 ? "-" : absl::StrCat(absl::Hex(stat.ephemeral_owner, absl::kZeroPad16))};
    }
    row.emplace_back(args.list.recursive ? path : zk::NameOf(path));
    table.Add(std::move(row));
  }
  table.Print();
  for (const SkippedZnode& znode : listing.skipped)
    Warn(context, znode.why.cause, znode.why.code == "not_found" ? "it was deleted during the listing" : "it is skipped");
}

std::optional<Failure> RunZnodeLs(const Context& context, const ZnodeArgs& args, const ReadZnodes& read) {
  ZnodeListing listing;
  if (auto failure = ListZnodes(read, args.path, args.list, &listing)) return failure;
  context.json ? PrintZnodeListingAsJson(args, listing) : PrintZnodeListing(context, args, listing);
  const auto hidden =
      std::ranges::find_if(listing.skipped, [](const SkippedZnode& znode) { return znode.why.code != "not_found"; });
  if (hidden == listing.skipped.end()) return std::nullopt;
  hidden->why.cause.insert(0, "the listing is incomplete: ");
  return hidden->why;
}

std::optional<Failure> ReadOneZnode(const ReadZnodes& read, const ZkRequest& request, ZkResponse* response) {
  std::vector<ZkResponse> responses;
  if (auto failure = read({request}, &responses)) return failure;
  *response = std::move(responses[0]);
  return response->Is(zk::Error::kOk) ? std::nullopt : std::optional(FailureOfZnode(request.argument, *response));
}

std::optional<Failure> RunZnodeCat(const Context& context, const ZnodeArgs& args, const ReadZnodes& read) {
  ZkResponse znode;
  if (auto failure = ReadOneZnode(read, {zk::OpCode::kGetData, args.path}, &znode)) return failure;
  if (!context.json) {
    std::fwrite(znode.data.data(), 1, znode.data.size(), stdout);
    return std::nullopt;
  }
  const bool text = IsUtf8(znode.data);
  const ordered_json json = {{"path", args.path},
                             {"version", znode.stat.version},
                             {"encoding", text ? "utf-8" : "base64"},
                             {"contents", text ? znode.data : Base64(znode.data)}};
  std::puts(JsonText(json, 2).c_str());
  return std::nullopt;
}

std::optional<Failure> RunZnodeStat(const Context& context, const ZnodeArgs& args, const ReadZnodes& read) {
  ZkResponse znode;
  if (auto failure = ReadOneZnode(read, {zk::OpCode::kGetAcl, args.path}, &znode)) return failure;
  ordered_json json = {{"path", args.path}};
  json.update(ZnodeStatJson(znode.stat));
  if (context.json) {
    json["acl"] = ordered_json::array();
    for (const ZnodeAclEntry& entry : znode.acl)
      json["acl"].push_back({{"scheme", entry.scheme}, {"id", entry.id}, {"permissions", ZnodePermissions(entry.permissions)}});
    std::puts(JsonText(json, 2).c_str());
    return std::nullopt;
  }
  TextTable table;
  for (const auto& [key, value] : json.items()) table.Add({key, value.is_string() ? value.get<std::string>() : value.dump()});
  for (const ZnodeAclEntry& entry : znode.acl)
    table.Add({"acl", entry.scheme + ":" + entry.id + ":" + ZnodePermissions(entry.permissions)});
  table.Print();
  return std::nullopt;
}

// No error quotes the file, because it holds passwords.
std::optional<Failure> ReadDigestFile(const std::string& path, std::vector<std::string>* digests) {
  std::string text;
  std::optional<Failure> failure = net_real::ReadTextFile(path, kDigestFileBytesMax, &text);
  if (failure.has_value() && path.contains(':')) {  // it may be a password, which no message repeats
    failure->cause = "cannot read the file that --digest names";
    failure->remedy = "put user:password into a file and pass its path, or pass - for standard input";
  }
  if (failure.has_value()) return failure;
  *digests = absl::StrSplit(text, absl::ByAnyChar("\r\n"), absl::SkipEmpty());
  const auto has_password = [](const std::string& line) { return line.contains(':'); };
  if (!digests->empty() && std::ranges::all_of(*digests, has_password)) return std::nullopt;
  return Failure{net_real::kExitBadData, "bad_credentials",
                 (path == "-" ? "standard input" : path) + " is not a list of credentials",
                 "write one user:password on each line"};
}

// The global options do the same for --endpoints, and have exported --plaintext.
void WarnOfPlaintextPorts(const Context& context, const std::vector<std::string>& ports) {
  const char* const accepted = std::getenv("BRAMAH_PLAINTEXT");
  if (context.tls != nullptr || context.json || (accepted != nullptr && ParseBoolean(accepted) == true)) return;
  for (const std::string& port : ports) {
    if (net_real::IsLoopback(net_real::ParseEndpoint(port).value_or(net_real::HostPort()))) continue;
    return Warn(context, "the connection to " + port + " is neither encrypted nor authenticated",
                "pass --tls or set BRAMAH_TLS, or accept the risk with --plaintext or BRAMAH_PLAINTEXT=1");
  }
}

std::optional<Failure> RunZnodeVerb(const Context& context, const ZnodeArgs& args, ZnodeWork work) {
  if (!zk::IsZnodePath(args.path)) {
    return Failure{
        net_real::kExitUsage, "bad_path", "'" + Escaped(args.path) + "' is not a valid path of a znode",
        "write / or /name/name, without '.', '..', a trailing '/', control or private-use characters, or any above U+FFEF"};
  }
  const net_real::EndpointList ports = net_real::ParseEndpointList(args.ports);
  if (!ports.malformed.empty())
    return UsageFailure("--zookeeper: '" + ports.malformed + "' is not host:port", "write HOST:PORT,... without a chroot");
  std::vector<std::string> digests;
  if (args.digest_file.has_value()) {
    if (auto failure = ReadDigestFile(*args.digest_file, &digests)) return failure;
  }
  if (ports.endpoints.empty()) {
    if (auto failure = NeedReplicas(context)) return failure;
  }
  WarnOfPlaintextPorts(context, ports.endpoints);
  ZnodeReader reader(context, ports.endpoints, std::move(digests));
  return work(context, args, std::bind_front(&ZnodeReader::Read, &reader));
}

int FinishZnodeVerb(Context context, const std::optional<Failure>& failure) {
  context.principal = "zookeeper";  // without one, Report would recommend --principal, which no ACL of a znode looks at
  return failure.has_value() ? Report(context, *failure) : net_real::kExitOk;
}

CLI::App* AddZnodeVerb(CLI::App& group, Context& context, const std::string& name, const std::string& help,
                       const std::shared_ptr<ZnodeArgs>& args, ZnodeWork work) {
  CLI::App* const verb = group.add_subcommand(name, help);
  verb->add_option("path", args->path, "Path of a znode, such as /app/config")->required()->type_name("PATH");
  verb->add_option("--digest", args->digest_file, "Authenticate with the user:password lines of this file; - for standard input")
      ->type_name("FILE");
  verb->add_option("--zookeeper", args->ports, "Use these ZooKeeper ports instead of asking the replicas at --endpoints")
      ->type_name("HOST:PORT,...");
  verb->callback([args, work, &context] {
    context.run = [args, work, &context] { return FinishZnodeVerb(context, RunZnodeVerb(context, *args, work)); };
  });
  return verb;
}

}  // namespace

void AddZnodeVerbs(CLI::App& app, Context& context) {
  CLI::App* const group = app.add_subcommand("znode", "List and read the znodes of ZooKeeper clients");
  group->require_subcommand(1);
  const auto args = std::make_shared<ZnodeArgs>();  // only one subcommand runs
  CLI::App* const ls = AddZnodeVerb(*group, context, "ls", "List the children of a znode", args, RunZnodeLs);
  ls->add_flag("-R,--recursive", args->list.recursive, "List all descendants, by their paths");
  ls->add_flag("-l,--long", args->list.stats, "Also show data length, child count, modification time and ephemeral owner");
  AddZnodeVerb(*group, context, "cat", "Print the data of a znode", args, RunZnodeCat);
  AddZnodeVerb(*group, context, "stat", "Show the stat and the ACL of a znode", args, RunZnodeStat);
}

}  // namespace bramah::cli
