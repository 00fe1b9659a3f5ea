#include "cli/help_examples.h"

#include <string>
#include <string_view>

#include "absl/strings/str_cat.h"

namespace bramah::cli {
namespace {

struct HelpExamples {
  std::string_view page;  // The subcommand as it is typed; empty for the program itself.
  const char* first;
  const char* second = nullptr;
};

constexpr HelpExamples kHelpExamples[] = {
    {"", "bramah sim run --seeds 0..10", "bramah lock /ls/local/job -- echo working"},
    {"sim", "bramah sim run --seeds 0..10", "bramah sim replay 7"},
    {"sim run", "bramah sim run --seeds 0..10", "bramah sim run --seeds 0..10 --profile dense --out results"},
    {"sim report", "bramah sim report results --html report.html"},
    {"sim compare", "bramah sim compare --plan failover.plan --seeds 0..10 --vary replicas=3,5"},
    {"sim replay", "bramah sim replay 7 --process r1 --to 2s", "bramah sim replay 7 --html run.html"},
    {"sim diff", "bramah sim diff failover.plan --vary pre_vote=true,false"},
    {"sim shrink", "bramah sim shrink failing.plan --out small.plan"},
    {"sim inject", "bramah sim inject failover.plan --faults crash --process r1 --to 1s"},
    {"sim plan", "bramah sim plan 7 > seed-7.plan"},
    {"sim list", "bramah sim list faults"},
    {"sim checkers", "bramah sim checkers"},
    {"sim explore", "bramah sim explore election --depth 8"},
    {"lock", "bramah lock /ls/local/job -- echo working",
     R"sh(bramah lock --try /ls/local/job -- sh -c 'echo "my fencing token is $BRAMAH_LOCK_GENERATION"')sh"},
    {"primary", "bramah elect /ls/local/primary --value host-a:8080 -- bramah primary /ls/local/primary"},
    {"elect", "bramah elect /ls/local/primary --value host-a:8080 -- echo serving"},
    {"check", R"sh(bramah lock /ls/local/job -- sh -c 'bramah check "$BRAMAH_SEQUENCER"')sh"},
    {"locks", "bramah locks list"},
    {"locks list", "bramah locks list /ls/local/app"},
    {"ls", "bramah ls /ls/local"},
    {"cat", "bramah cat /ls/local/app/config"},
    {"add", "bramah add /ls/local/counter 1", "bramah add --min 0 /ls/local/counter -- -1"},
    {"put", "bramah put --parents /ls/local/app/config workers=4", "echo workers=8 | bramah put /ls/local/app/config"},
    {"create", "bramah create --dir /ls/local/jobs", "bramah create /ls/local/jobs/first pending"},
    {"rm", "bramah rm /ls/local/jobs/first", "bramah rm --recursive /ls/local/jobs"},
    {"stat", "bramah stat /ls/local/app/config"},
    {"acl", R"sh(bramah put --parents /ls/local/acl/writers "$(whoami) ann")sh",
     "bramah acl /ls/local/app/config --write writers --change writers"},
    {"batch", R"sh(printf '%s\n' 'if /ls/local/app/config exists' 'add /ls/local/counter 1' | bramah batch)sh"},
    {"watch", "bramah watch /ls/local/app/config"},
    {"session", "bramah session"},
    {"znode", "bramah znode ls /"},
    {"znode ls", "bramah znode ls --recursive --long /"},
    {"znode cat", "bramah znode cat /zookeeper/config"},
    {"znode stat", "bramah znode stat /zookeeper"},
    {"server", "bramah server --cell demo --id 1 --dir r1 --members 1=127.0.0.1:7001"},
    {"cell", "bramah cell up -n 3"},
    {"cell up", R"sh(eval "$(bramah cell up -n 3 --dir cell --zookeeper --detach)")sh"},
    {"cell status", "bramah cell status"},
    {"cell kill", "bramah cell kill 2"},
    {"cell pause", "bramah cell pause 2"},
    {"cell resume", "bramah cell resume 2"},
    {"cell partition", "bramah cell partition 1 2,3"},
    {"cell heal", "bramah cell heal"},
    {"cell down", "bramah cell down"},
    {"cell add", "bramah cell add"},
    {"cell remove", "bramah cell remove 4"},
    {"cell tls", "bramah cell tls accept"},
    {"cell new-secret", "bramah cell new-secret"},
    {"status", "bramah status", "bramah status -o json"},
    {"dashboard", "bramah dashboard"},
    {"members", "bramah members list"},
    {"members list", "bramah members list"},
    {"members add", "bramah members add 2=127.0.0.1:7002"},
    {"members remove", "bramah members remove 3"},
    {"members replace", "bramah members replace 2 3=127.0.0.1:7003"},
    {"members move", "bramah members move 3=127.0.0.1:7013"},
    {"members transfer", "bramah members transfer"},
    {"members watch", "bramah members watch --spares spares.txt --dead-for 5m --once"},
    {"sessions", "bramah sessions list"},
    {"sessions list", "bramah sessions list --holding-up"},
    {"sessions end", "bramah sessions end 0001000000000004"},
    {"snapshot", "bramah snapshot save monday.backup"},
    {"snapshot save", "bramah snapshot save tuesday.backup"},
    {"snapshot info", "bramah snapshot info monday.backup"},
    {"snapshot verify", "bramah snapshot verify monday.backup"},
    {"snapshot diff", "bramah snapshot diff monday.backup tuesday.backup"},
    {"snapshot restore", "bramah snapshot restore monday.backup --dir restored --listen 127.0.0.1:7001"},
    {"snapshot import", "bramah snapshot import zookeeper-data imported.backup"},
    {"cert", "bramah cert ca demo-ca --cell demo", "bramah cert replica demo-ca --id 1 --out tls-1"},
    {"cert ca", "bramah cert ca ca --cell demo"},
    {"cert replica", "bramah cert replica ca --id 1 --out replica-1"},
    {"cert principal", "bramah cert principal ca ann --out ann"},
    {"cert proxy", "bramah cert proxy ca edge --out edge"},
    {"cert revoke", "bramah cert revoke ca ann"},
    {"cert show", "bramah cert show ann/self.pem"},
    {"cert check", "bramah --tls cell/tls/user cert check"},
    {"log", "bramah log verify r1"},
    {"log inspect", "bramah log inspect r1 --last 5"},
    {"log verify", "bramah log verify r1"},
    {"bench", "bramah bench puts reads --duration 500ms"},
    {"proxy", "bramah proxy --listen 127.0.0.1:7100"},
    {"mirror", "bramah mirror --once /ls/local/app /ls/local/app-copy"},
    {"dns", "bramah put --parents /ls/local/dns/web '@ A 192.0.2.1'",
     "bramah dns --zone demo.test --from /ls/local/dns --listen 127.0.0.1:5300"},
};

void AddExamplesOfPage(CLI::App& verb, const std::string& page) {
  for (const HelpExamples& examples : kHelpExamples) {
    if (examples.page != page) continue;
    std::string footer = verb.get_footer();
    while (footer.ends_with('\n')) footer.pop_back();
    absl::StrAppend(&footer, footer.empty() ? "" : "\n\n", "Examples:\n  ", examples.first);
    if (examples.second != nullptr) absl::StrAppend(&footer, "\n  ", examples.second);
    verb.footer(footer);
  }
  for (CLI::App* below : verb.get_subcommands([](const CLI::App*) { return true; })) {
    AddExamplesOfPage(*below, absl::StrCat(page, page.empty() ? "" : " ", below->get_name()));
  }
}

}  // namespace

void AddHelpExamples(CLI::App& app) { AddExamplesOfPage(app, ""); }

}  // namespace bramah::cli
