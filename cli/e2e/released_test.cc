// The exit codes, error codes and JSON fields that scripts rely on, as the released programs report them. Add rows and fields
// freely. Change one only to correct a wrong result, and say so in CHANGELOG.md, which explains the commented rows.
#include <algorithm>
#include <csignal>
#include <filesystem>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "cli/testing/option_table.h"
#include "cli/testing/test_binary.h"
#include "cli/testing/test_cell.h"
#include "gtest/gtest.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {
namespace {

// The rows of a table run in order, in one directory.
struct ReleasedRow {
  const char* command;  // follows `bramah -o json` in a shell; with a final "&", it gets SIGTERM once it has printed its fields
  int exit_code;
  const char* error_code = "";
  const char* fields = "";  // a{b c}: the object `a`, or elements of the array `a`, have the fields b and c
};

constexpr const char* kCertificateFields = "file kind uris hosts issuer serial begin end days_left expired";
constexpr const char* kMemberFields = "members{id endpoint seat master reached behind silent_ms ever_heard}";
constexpr const char* kLocalCellFields = "cell directory replicas{cut_off_from endpoint id pid state}";
constexpr const char* kCampaignFields =
    "verdict seeds options version build seeds_run events simulated_seconds suite_hash violations groups inconclusive "
    "missing dropped_lines partly_judged undetectable_mistakes lossy_restores probes_missing probes{name meaning seeds "
    "example reached_after} profiles{name seeds faults}";

std::vector<ReleasedRow> OfflineRows() {
  return {
      // Usage
      {"no-such-subcommand", 64, "usage"},
      {"ls", 64, "usage"},
      {"ls /ls/local --no-such-option", 64, "usage"},
      {"ls /ls/local --timeout soon", 64, "usage"},
      {"cat no-path", 64, "bad_path"},
      {"cat /ls/local$(printf /a%.0s $(seq 65))", 64, "too_deep"},
      {"manual pages", 0},
      // Finding a cell
      {"ls /ls/local", 78, "no_endpoints"},
      {"status", 78, "no_endpoints"},
      {"ls /ls/local --endpoints 127.0.0.1:1 --timeout 100ms", 69, "unavailable"},
      {"status --endpoints 127.0.0.1:1 --timeout 100ms", 69, "unavailable",
       "cell master replicas{endpoint reachable refusal} problems"},
      {"ls /ls/local --endpoints 127.0.0.1:1 --tls missing", 78, "bad_certificate"},
      {"znode ls /", 78, "no_endpoints"},
      {"znode ls / --zookeeper 127.0.0.1:1 --timeout 100ms", 69, "unavailable"},
      {"ls /ls/local --cells junk", 78, "bad_cells"},
      {"cell status --dir empty", 69, "no_cell"},
      // Servers and their directories
      {"server --cell c --id 1 --dir data --members 1=127.0.0.1:0 --log-format json &", 0, "",
       "time cell replica message event{kind term epoch index}"},
      {"server --cell other --id 1 --dir data --members 1=127.0.0.1:0", 73, "foreign_directory"},
      {"server --cell c --id 1 --dir junk --members 1=127.0.0.1:0", 73, "bad_directory"},
      {"server --cell c --id 1 --dir new --members 2=127.0.0.1:0", 78, "bad_configuration"},
      {"server --config junk", 78, "bad_configuration"},
      {"cell up -n 1 --dir local &", 0, "", "cell directory endpoints master epoch"},
      {"cell up -n 1 --dir local --detach", 0, "", "cell directory endpoints master epoch"},
      {"cell down --dir local", 0, "", "cell state"},
      {"cell up -n 1 --detach -- --no-such-option", 64, "usage"},
      {"cell up -n 1 --dir data", 73, "foreign_directory"},
      {"log verify empty", 73, "empty_directory"},
      {"log inspect missing", 73, "bad_directory"},
      {"snapshot import zookeeper imported", 0, "",
       "file cell znodes ephemerals_left_out zxid srvr_zxid current_epoch accepted_epoch server_options "
       "verified{snapshot transactions counters digests digest_zxid} left_out{sessions ephemerals reserved}"},
      {"snapshot import empty imported", 65, "cannot_import"},
      {"snapshot info junk", 65, "no_backup"},
      {"snapshot verify missing", 74, "io"},
      // Certificates
      {"cert ca ca --cell c", 0, "", kCertificateFields},
      {"cert ca ca --cell c", 73, "exists"},
      {"cert replica ca --id 1 --out r1", 0, "", kCertificateFields},
      {"cert principal ca ann --out ann", 0, "", kCertificateFields},
      {"cert principal ca bob --out junk/bob", 74, "cannot_write"},
      {"cert proxy ca p1 --out p1", 0, "", kCertificateFields},
      {"cert show ann/self.pem", 0, "", "certificates{file kind uris hosts issuer serial begin end days_left expired}"},
      {"cert show junk", 65, "no_certificate", "certificates"},
      {"cert revoke ca ann", 0, "", "file uri certificates added"},
      {"cert revoke ca nobody", 64, "unknown_name"},
      {"cert revoke empty ann", 73, "no_ca"},
      // The simulator
      {"sim checkers", 0, "", "checkers{id meaning}"},
      {"sim list", 0, "", "faults{id meaning} operations{id meaning} events{id meaning} checkers{id meaning} probes{id meaning}"},
      {"sim plan 1 --duration 1s > plan", 0},
      {"sim plan junk", 65, "bad_plan"},
      {"sim replay plan", 0, "",
       "verdict trace_hash violations events events_per_second simulated_seconds wall_seconds simulated_to_wall note faults "
       "calls never_happened version"},
      {"sim replay missing", 74, "io"},
      {"sim replay plan --trace missing/trace", 74, "io", "verdict trace_hash violations"},  // differs in 0.3
      {"sim replay plan --duration 2s", 64, "usage"},                                        // accepted before 0.3
      {"sim replay 0 --duration 1s --durability no --held-to-always", 1, "",
       "violations{seed seed_text checker at at_ns message repro}"},
      {"sim shrink 0 --duration 1s --durability no --held-to-always --budget 1ms --out shrunk", 0, "",
       "checker runs items_before items_after trace_hash out repro interrupted version"},
      {"sim diff plan plan", 0, "", "equal equal_steps part sides{name plan_hash may_be_truncated step causes state} version"},
      {"sim diff 1 2 --duration 1s", 1, "", "sides{step{step at_ns process input effects}}"},
      {"sim shrink plan --out shrunk", 65, "nothing_to_shrink"},
      {"sim run --seeds 0..1 --duration 1s", 0, "", "wall_seconds events_per_second simulated_to_wall"},
      {"sim run --seeds 0..1 --duration 1s --out results", 0, "", kCampaignFields},
      {"sim report results", 0, "", kCampaignFields},
      {"sim compare results results", 0, "", "verdict variants{name build} pairs pairs_matching notes violations figures{id values}"},
      {"sim replay plan --until 1 --state r1", 0, "", "step at_ns violations replicas{name role term commit log} clients messages"},
      {"sim report empty", 65, "no_results"},
      {"sim inject plan --process r1 --to 1ns", 0, "", "verdict violation runs runs_planned steps faults length_ns caveats"},
      {"sim inject plan --wall 1ns", 2, "", "verdict runs reached_ns"},
      {"sim inject plan --process r99", 64, "usage"},
      {"sim explore --terms 1", 0, "", "verdict summary violation bounds states unexpanded transitions depth reached version"},
      {"sim explore --depth 1", 2, "", "verdict depth"},
      {"sim explore --disk lying", 1, "", "violation{checker message} steps{step replica state{role term log commit}} repro"},
  };
}

// Another process holds /ls/local/held, and has written the files `sequencer` and `session`.
std::vector<ReleasedRow> ClientRows() {
  return {
      // Files
      {"create --dir /ls/local/dir", 0, "", "path instance directory ephemeral"},
      {"create /ls/local/dir", 75, "exists"},
      {"put /ls/local/dir/text hello", 0, "", "path created content_generation"},
      {"put /ls/local/file 1", 0, "", "path created content_generation"},
      {"put /ls/local/file 1 --if-generation 9", 75, "generation_mismatch"},
      {"put /ls/local/file < large", 65, "too_large"},
      {"put /ls/local/missing/below 1", 75, "not_found"},
      {"cat /ls/local/file", 0, "", "path content_generation checksum encoding contents"},
      {"cat /ls/local/file --read stale", 0, "", "path content_generation checksum encoding contents applied_index"},
      {"cat /ls/local/dir", 75, "is_a_directory"},
      {"cat /ls/local/missing", 75, "not_found"},
      {"cat /ls/other/file", 69, "wrong_cell"},
      {"ls /ls/local/dir", 0, "", "path children{name directory ephemeral content_length content_generation instance}"},
      {"ls /ls/local/file", 75, "not_a_directory"},
      {"stat /ls/local/file", 0, "",
       "path directory ephemeral instance content_generation content_length checksum child_count acl_generation acl_read "
       "acl_write acl_change lock_mode lock_generation lock_permits lock_holders lock_waiters both owner content_changed "
       "changed_at_ns children_changed children_made"},
      {"add /ls/local/number 1", 0, "", "path value value_text content_generation"},
      {"add /ls/local/number 5 --max 2", 75, "out_of_bounds"},
      {"add /ls/local/dir/text 1", 65, "not_a_number"},
      {"rm /ls/local/number", 0, "", "path removed"},
      {"rm /ls/local/dir", 75, "not_empty"},
      {"rm /ls/local", 64, "root_is_permanent"},
      {"batch batch", 0, "", "guarded changes{path created instance content_generation value value_text}"},
      {"batch batch", 75, "guard_failed"},
      {"batch junk", 64, "bad_batch"},
      {"watch /ls/local/file &", 0, "", "event path generation"},
      {"watch /ls/local/missing", 75, "not_found"},
      // Below a file
      {"cat /ls/local/file/below", 75, "not_a_directory"},   // differs in 0.3
      {"ls /ls/local/file/below", 75, "not_a_directory"},    // differs in 0.3
      {"stat /ls/local/file/below", 75, "not_a_directory"},  // differs in 0.3
      {"acl /ls/local/file/below", 75, "not_a_directory"},   // differs in 0.3
      {"put /ls/local/file/below 1", 75, "not_a_directory"},
      {"rm /ls/local/file/below", 75, "not_a_directory"},
      {"lock /ls/local/file/below -- true", 75, "not_a_directory"},
      {"cat /ls/local/file/below --read stale", 75, "not_found"},
      {"cat /ls/local/file/far/below", 75, "not_found"},
      // ACLs
      {"acl /ls/local/file --read a/b", 64, "bad_path"},  // differs in 0.3
      {"acl /ls/local/file --read $(printf '\\377')", 64, "usage"},
      {"acl /ls/local/file --change nobody", 75, "locked_out"},
      {"acl /ls/local/file --read nobody", 75, "acl_bypass"},  // accepted before 0.7
      {"acl /ls/local/file --read nobody --force", 0, "", "path acl_generation acl_read acl_write acl_change readable"},
      {"cat /ls/local/file", 77, "permission_denied"},
      // Locks and sessions
      {"lock /ls/local/lock -- true", 0},
      {"lock /ls/local/lock -- sh -c 'exit 3'", 3},
      {"lock /ls/local/lock -- ./missing", 127, "cannot_run"},
      {"lock /ls/local/lock -- ./junk", 126, "cannot_run"},
      {"lock /ls/local/lock --token junk -- true", 65, "bad_token"},
      {"lock /ls/local/lock --permits 2 -- true", 75, "other_permits"},
      {"lock /ls/local/lock -- printenv BRAMAH_SEQUENCER > stale", 0},
      {"lock /ls/local/held --try -- true", 75, "lock_conflict"},
      {"lock /ls/local/lock -- sh -c './bramah rm --force /ls/local/lock > /dev/null; sleep 600'", 76, "lock_lost"},
      {"lock /ls/local/held --timeout 2s -- true", 75, "lock_timeout"},
      {"elect /ls/local/primary --value 1 &", 0, "", "event value generation"},
      {"lock /ls/local/timed --hold-at-most 1ms -- sleep 600", 124, "held_too_long"},
      {"put /ls/local/held address", 0},
      {"primary /ls/local/held", 0, "", "value generation"},
      {"primary /ls/local/primary", 75, "no_primary"},
      {"locks list", 0, "",
       "locks{path permits holder_count waiter_count holders{session principal address pid mode age_ms since generation "
       "permit} waiters lock_delay_ms}"},
      {"check $(cat sequencer)", 0, "", "valid path mode generation permit"},
      {"check $(cat stale)", 76, "sequencer_invalid"},
      {"check junk", 65, "bad_sequencer"},
      {"session &", 0, "", "state session epoch master reason at_ns at"},
      {"sessions list", 0, "",
       "sessions{session principal address pid lease_ms handles locks older_locks waits_for_locks cached holds_up_ms ending}"},
      {"sessions end $(cat session)", 0, "", "session ends_within_ms"},
      {"sessions end 99", 75, "not_found"},
      // Znodes
      {"znode ls /", 0, "", "path children{name path} skipped"},
      {"znode ls -lR /", 0, "",
       "path children{name path czxid mzxid pzxid ctime mtime version cversion aversion ephemeral_owner data_length child_count}"},
      {"znode cat /zookeeper", 0, "", "path version encoding contents"},
      {"znode stat /zookeeper", 0, "",
       "path czxid mzxid pzxid ctime mtime version cversion aversion ephemeral_owner data_length child_count "
       "acl{scheme id permissions}"},
      {"znode cat /missing", 75, "not_found"},
      {"znode cat no-path", 64, "bad_path"},
      {"znode cat / --digest junk", 65, "bad_credentials"},
      // Programs that use a cell
      {"bench puts --duration 10ms --in-flight 1 --files 1", 0, "",
       "cell in_flight sessions files content_length workloads{workload operations elapsed_ns operations_per_second p50_ns "
       "p99_ns longest_ns errors}"},
      {"mirror /ls/local/dir /ls/local/copy --once", 0, "", "equal{read written removed left_out}"},
      {"mirror /ls/local/dir /ls/local/dir/inside --once", 78, "overlap"},
      {"dns check --zone example.test --from /ls/local/dir", 65, "bad_records",
       "records problems{path line message remedy} unreadable"},
      {"create --dir /ls/local/zone", 0},
      {"dns check --zone example.test --from /ls/local/zone", 0, "", "records problems unreadable"},
      {"proxy --listen 127.0.0.1:0 &", 0, "", "serving master"},
      {"dashboard &", 0, "", "dashboard"},
  };
}

std::vector<ReleasedRow> OperatorRows() {
  return {
      // Status
      {"status", 0, "",
       "cell cell_id master phase epoch lease_max_ns recovery replicas{id endpoint pid role term commit_index applied_index "
       "reachable refusal lacks_room limits{clients{value limit} refused_full{value} refused_principal{value limit} "
       "requests_slowed{value limit} closed_unread{value} closed_silent{value} closed_unfinished{value} "
       "closed_malformed{value} disk_busy_seconds{value} log_lines_dropped{value}} busiest behind silent_ms version tls} "
       "problems warnings"},
      {"cell status", 0, "", "cell directory master replicas{id endpoint pid state master cut_off_from}"},
      {"znode ls /", 78, "no_zookeeper_port"},
      {"cell up --dir cell", 73, "directory_in_use"},
      {"server --cell c --id 1 --dir new --members 1=$BRAMAH_ENDPOINTS", 78, "port_in_use"},
      {"cell new-secret", 0, "", "older_locks"},
      {"cell new-secret --tls missing", 78, "bad_certificate"},  // accepted before 0.3
      {"cert check", 78, "not_in_order", "replicas{id endpoint reachable refusal tls} faults{code cause remedy blocks} next"},
      // Backups
      {"snapshot save backup", 0, "", "file cell index replica bytes"},
      {"snapshot save missing/backup", 74, "cannot_write"},
      {"snapshot info backup", 0, "", "cell cell_id incarnation index term replica nodes sessions digest members{id endpoint}"},
      {"snapshot verify backup", 0, "", "file good"},
      {"snapshot diff backup backup", 0, "", "differences"},
      {"snapshot restore backup --listen 127.0.0.1:1 --dir restored", 75, "cell_runs"},  // accepted before 0.7
      {"snapshot restore backup --listen 127.0.0.1:1 --dir restored --cell drill --incarnation 5", 0, "",
       "cell replica directory incarnation index start"},
      {"snapshot restore backup --listen 127.0.0.1:1 --dir again --incarnation 1", 64, "usage"},  // accepted before 0.3
      {"snapshot restore backup --listen 127.0.0.1:1 --dir restored --cell drill", 73, "not_empty"},
      // Members
      {"members list", 0, "", kMemberFields},
      {"members add 1=$BRAMAH_ENDPOINTS", 0, "", kMemberFields},
      {"members add 2=$BRAMAH_ENDPOINTS", 78, "other_replica"},
      {"members move 1=$BRAMAH_ENDPOINTS", 0, "", kMemberFields},
      {"members replace 1 2=127.0.0.1:1", 69, "unreachable"},
      {"members remove 1", 75, "quorum_at_risk"},
      {"members remove 9", 75, "not_found"},
      {"members transfer 1", 0, "", kMemberFields},
      {"members transfer", 75, "no_successor"},
      {"members watch --once --dead-for 1h --spares spares", 0, "", "watching"},
      // A local cell
      {"cell remove 1", 75, "last_replica"},
      {"cell add", 0, "", kLocalCellFields},
      {"cell remove 2", 0, "", kLocalCellFields},
      {"members remove 2", 0, "", kMemberFields},
      {"cell tls accept", 0, "", "cell directory mode replicas{certified cut_off_from endpoint id pid state} tls"},
      {"cell add", 0, "", kLocalCellFields},
      {"cell pause 1", 0, "", kLocalCellFields},
      {"cell resume 1", 0, "", kLocalCellFields},
      {"cell resume 1", 75, "running"},
      {"cell partition 1", 0, "", kLocalCellFields},
      {"cell heal", 0, "", kLocalCellFields},
      {"cell kill 9", 75, "not_found"},
      {"cell kill 1", 0, "", kLocalCellFields},
      {"cell down", 0, "", "cell state"},
      {"log verify cell/r1", 0, "", "files entries bytes"},
      {"log inspect cell/r1", 0, "",
       "cell member disk version term vote snapshot{index term cluster_time_ms bytes members{id endpoint seat}} "
       "segments{file bytes first_index last_index use} first_index last_index entries{index term cluster_time_ms kind "
       "session members{id endpoint seat}}"},
  };
}

// Adds "a" and "a.b" for {"a": {"b": 1}} and for {"a": [{"b": 1}]}.
void CollectFields(const nlohmann::json& value, const std::string& prefix, std::set<std::string>& fields) {
  if (!value.is_structured()) return;
  for (const auto& item : value.items()) {
    if (value.is_object()) fields.insert(prefix + item.key());
    CollectFields(item.value(), value.is_object() ? absl::StrCat(prefix, item.key(), ".") : prefix, fields);
  }
}

// Returns those of `fields` that a command did not print. Its output is one JSON value, or one per line.
std::string MissingFields(const std::string& fields, const std::string& out, const std::string& err) {
  std::set<std::string> printed;
  CollectFields(nlohmann::json::parse(out, nullptr, /*allow_exceptions=*/false), "", printed);
  std::istringstream lines(out + err);
  for (std::string line; std::getline(lines, line);) {
    CollectFields(nlohmann::json::parse(line, nullptr, /*allow_exceptions=*/false), "", printed);
  }
  std::vector<std::string> missing;
  std::vector<std::string> path;
  std::istringstream words(absl::StrReplaceAll(fields, {{"{", ". "}, {"}", " }"}}));
  for (std::string word; words >> word;) {
    if (word == "}") {
      path.pop_back();
    } else if (word.ends_with('.')) {
      path.push_back(word);
    } else if (const std::string field = absl::StrJoin(path, "") + word; !printed.contains(field)) {
      missing.push_back(field);
    }
  }
  return absl::StrJoin(missing, " ");
}

// Adds the subcommands at and below `verb` that succeed in none of `rows`. `name` is that of `verb`, with a final space.
void CollectUncovered(const CLI::App& verb, const std::string& name, const std::vector<ReleasedRow>& rows,
                      std::set<std::string>& uncovered) {
  const auto covers = [&](const ReleasedRow& row) {
    return row.exit_code == 0 && absl::StrCat(row.command, " ").starts_with(name);
  };
  if (std::none_of(rows.begin(), rows.end(), covers)) uncovered.insert(name);
  for (const CLI::App* below : verb.get_subcommands([](const CLI::App*) { return true; })) {
    CollectUncovered(*below, absl::StrCat(name, below->get_name(), " "), rows, uncovered);
  }
}

TEST(ReleasedTableTest, EverySubcommandHasARowInWhichItSucceeds) {
  std::vector<ReleasedRow> rows;
  for (const auto& table : {OfflineRows(), ClientRows(), OperatorRows()}) rows.insert(rows.end(), table.begin(), table.end());
  std::set<std::string> uncovered;
  CollectUncovered(OptionTable().app, "", rows, uncovered);
  const std::set<std::string> exempt = {
      "cert check ",       // needs a cell with certificates; its failing row has the same fields
      "members replace ",  // needs a spare server; prints the same fields as `members add`
  };
  EXPECT_EQ(uncovered, exempt);
}

TEST(ReleasedTableTest, AFieldCountsOnlyAtItsOwnLevel) {
  EXPECT_EQ(MissingFields("a{b c} b c", R"({"a": [{"b": 1}], "c": null})", ""), "a.c b");
}

class ReleasedTest : public CellTest {
 protected:
  void SetUp() override {
    CellTest::SetUp();
    std::filesystem::create_symlink(std::filesystem::absolute(BramahPath()), scratch_ + "/bramah");
    std::filesystem::copy("testdata/zookeeper", scratch_ + "/zookeeper");
    Background samples = InScratch(R"(mkdir empty
        echo junk > junk
        echo 127.0.0.1:1 > spares
        truncate -s 300K large
        printf 'if /ls/local/file generation 1\nput /ls/local/file 2\n' > batch)");
    ASSERT_EQ(samples.Wait().code, 0) << samples.err();
  }

  Background InScratch(const std::string& script) const {
    return {{"/bin/sh", "-ec", "cd \"$0\"; " + script, scratch_}, environment_};
  }

  Finished RunRow(const ReleasedRow& row) const {
    std::string command = row.command;
    const bool is_daemon = command.ends_with('&');
    if (is_daemon) command.pop_back();
    Background run = InScratch("exec ./bramah -o json " + command);
    if (is_daemon) {
      EXPECT_TRUE(WaitFor([&] { return MissingFields(row.fields, run.out(), run.err()).empty() || run.process().Poll(); }));
      run.process().Signal(SIGTERM);
    }
    return run.Wait();
  }

  void ExpectAsReleased(const ReleasedRow& row) const {
    SCOPED_TRACE(row.command);
    if (std::string(row.command).starts_with("dns ") && !HasDns()) return;
    const Finished run = RunRow(row);
    const std::string error = LineAfter(run.err, R"({"error":{"code":")");
    EXPECT_EQ(run.code, row.exit_code) << run.err;
    EXPECT_EQ(error.substr(0, error.find('"')), row.error_code) << run.err;
    EXPECT_EQ(MissingFields(absl::StrCat(row.fields, error.empty() ? "" : " error{message remedy}"), run.out, run.err), "");
  }
};

TEST_F(ReleasedTest, CommandsWithoutACellKeepTheirCodesAndFields) {
  for (const ReleasedRow& row : OfflineRows()) ExpectAsReleased(row);
}

TEST_F(ReleasedTest, ClientCommandsKeepTheirCodesAndFields) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1", "--zookeeper"}));
  const Background holder = InScratch(R"(exec ./bramah lock /ls/local/held -- sh -c '
      printenv BRAMAH_SEQUENCER > sequencer; printenv BRAMAH_SESSION > session; echo held; exec sleep 600')");
  ASSERT_TRUE(WaitFor([&] { return holder.out() == "held\n"; })) << holder.err();
  for (const ReleasedRow& row : ClientRows()) ExpectAsReleased(row);
}

TEST_F(ReleasedTest, OperatorCommandsKeepTheirCodesAndFields) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1", "--dir", scratch_ + "/cell"}));
  for (const ReleasedRow& row : OperatorRows()) ExpectAsReleased(row);
}

}  // namespace
}  // namespace bramah::cli
