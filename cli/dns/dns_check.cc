#include "cli/dns/dns_check.h"

#include <cstdio>
#include <map>
#include <vector>

#include "bramah/tree_cache.h"
#include "cli/client/library.h"
#include "net_real/base/input.h"
#include "ui/terminal/json_text.h"

namespace bramah::cli {
namespace {

constexpr size_t kBadLinesShown = 20;  // of one file
constexpr size_t kRecordFileBytesMax = 256 << 10;

class DnsFindings {
 public:
  explicit DnsFindings(const Context& context) : context_(context) {}

  void Add(const std::string& name, dns::RecordFile file) {
    records_ += file.records.size();
    if (!file.problems.empty()) ++bad_files_;
    if (file.problems.size() > kBadLinesShown + 1) {
      file.problems[kBadLinesShown].problem = {absl::StrCat(file.problems.size() - kBadLinesShown, " more bad lines begin here"),
                                               "check that this is a file of records"};
      file.problems.resize(kBadLinesShown + 1);
    }
    for (const auto& [line, problem] : file.problems) {
      problems_.push_back({{"path", name}, {"line", line}, {"message", problem.cause}, {"remedy", problem.remedy}});
      if (!context_.json) std::printf("%s: %s\n", PlaceOfLine(name, line).c_str(), problem.Line().c_str());
    }
  }

  int Conclude(const std::vector<std::string>& unreadable) const {
    const std::string summary = context_.json
                                    ? JsonText({{"records", records_}, {"problems", problems_}, {"unreadable", unreadable}})
                                    : absl::StrCat("records: ", records_, ", files with problems: ", bad_files_);
    std::printf("%s\n", summary.c_str());
    if (bad_files_ == 0) return net_real::kExitOk;
    return Report(context_,
                  {net_real::kExitBadData, "bad_records", "these versions would not be served", "correct the listed lines"});
  }

 private:
  const Context& context_;
  size_t records_ = 0;
  size_t bad_files_ = 0;
  nlohmann::ordered_json problems_ = nlohmann::ordered_json::array();
};

}  // namespace

int CheckDnsFiles(const Context& context, const DnsSource& source) {
  absl::StatusOr<Session> session = OpenSession(context, source.cell);
  if (!session.ok()) return Finish(context, session.status());
  // To a TreeCache a missing directory is an empty one.
  if (const absl::StatusOr<Stat> top = session->GetStat(source.directory); !top.ok()) return Finish(context, top.status());
  TreeCache tree(*session, source.directory);
  if (const absl::Status status = tree.AwaitLoaded(); !status.ok()) return Finish(context, status);
  const std::map<std::string, TreeCache::Node> nodes = tree.All();
  std::vector<std::string> unreadable;
  for (const std::string& path : tree.Unreadable()) unreadable.push_back(source.PathOf(path));
  for (const std::string& path : unreadable) {
    if (!context.json) std::printf("%s: skipped, because this principal may not read it\n", Escaped(path).c_str());
  }
  DnsFindings findings(context);
  for (const auto& [path, node] : nodes)
    findings.Add(source.PathOf(path), dns::ParseRecordFile(source.zone, path, node.contents));
  return findings.Conclude(unreadable);
}

// The bytes are not decoded, because `put` does not do that either.
int CheckLocalDnsFile(const Context& context, const dns::Name& zone, const std::string& file, const std::string& below) {
  if (!dns::ParseRecordFile(zone, below, "").problems.empty())
    return Report(context, UsageFailure("--as does not give a domain name", "write the path below --from, such as shop/web"));
  std::string contents;
  if (auto failure = net_real::ReadInputFile(file, kRecordFileBytesMax, &contents)) return Report(context, *failure);
  DnsFindings findings(context);
  findings.Add(file, dns::ParseRecordFile(zone, below, contents));
  return findings.Conclude({});
}

}  // namespace bramah::cli
