// What a plan must satisfy to be run.
#include <algorithm>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "core/api/path.h"
#include "sim/plan/condition.h"
#include "sim/plan/plan.h"
#include "sim/plan/regions.h"
#include "sim/plan/trigger_names.h"
#include "sim/plan/validation/complaints.h"
#include "sim/plan/validation/options.h"
#include "sim/plan/validation/quorums.h"
#include "sim/plan/validation/regions.h"
#include "sim/plan/validation/workloads.h"

namespace bramah::sim {
namespace {

constexpr uint32_t kReplicasMax = 99;
constexpr uint32_t kClientsMax = 9'999;
constexpr int64_t kDriftMax = 500'000;
constexpr uint64_t kSlewMax = 300'000;
constexpr Duration kSlewNoticed = 200 * kMillisecond;  // after this long at most, by a clock that is slewed by kSlewMax

// The shortest time that one process lets another rely on. A workload may draw a lock-delay as short as it likes.
Duration ShortestPromise(const v1::Plan& plan) {
  Duration shortest = ElectionMinOf(plan);
  if (plan.knobs().lease_ns() > 0) shortest = std::min(shortest, plan.knobs().lease_ns());
  for (const v1::Operation& operation : plan.operation()) {
    if (operation.lock_delay_ns() > 0) shortest = std::min(shortest, operation.lock_delay_ns());
  }
  for (const v1::Workload& workload : plan.workload()) {
    if (workload.lock_delay_ns() > 0) return 0;
  }
  return shortest;
}

// What the whole plan allows of each slew. It is computed once, because that scans all operations and faults.
struct SlewLimits {
  explicit SlewLimits(const v1::Plan& plan)
      : error_max(RhoOf(plan) * (ShortestPromise(plan) / kMillion)),
        has_pauses(HasFault(plan, v1::Fault::PAUSE) || HasFault(plan, v1::Fault::SLOW_CPU) ||
                   HasFault(plan, v1::Fault::THROTTLE)) {}

  Duration error_max;  // the clock error that the shortest promise tolerates
  bool has_pauses;
};

void CheckKnobs(const v1::Knobs& knobs, Complaints& bad) {
  bad.Time(knobs.election_min_ns(), "knobs.election_min_ns");
  bad.Time(knobs.election_range_ns(), "knobs.election_range_ns");
  bad.Time(knobs.heartbeat_ns(), "knobs.heartbeat_ns");
  bad.Time(knobs.save_pause_ns(), "knobs.save_pause_ns");
  bad.Time(knobs.lease_ns(), "knobs.lease_ns");
  bad.Time(knobs.keepalive_margin_ns(), "knobs.keepalive_margin_ns");
  bad.Time(knobs.grace_ns(), "knobs.grace_ns");
  bad.Time(knobs.credit_max_ns(), "knobs.credit_max_ns");
  bad.Time(knobs.keepalive_spacing_ns(), "knobs.keepalive_spacing_ns");
  bad.Time(knobs.cache_ready_ns(), "knobs.cache_ready_ns");
  bad.Need(knobs.chosen_lease_ns() == 0 || IsChosenLease(knobs.chosen_lease_ns()), "knobs.chosen_lease_ns", "must be between 2s and 60s");
  const bool timeout =
      knobs.zk_timeout_ns() == 0 || (knobs.zk_timeout_ns() >= 4 * kSecond && knobs.zk_timeout_ns() <= 40 * kSecond);
  bad.Need(timeout, "knobs.zk_timeout_ns", "must be between 4s and 40s");
  bad.Need(knobs.zk_window_bytes() <= 256 << 10, "knobs.zk_window_bytes", knobs.zk_window_bytes(), " is not in 0..262144");
  bad.Need(knobs.zk_memory_bytes() == 0 || knobs.zk_memory_bytes() >= 1'024, "knobs.zk_memory_bytes", "is below 1,024");
  const uint32_t all_memory = knobs.zk_all_memory_bytes();
  bad.Need(all_memory == 0 || all_memory >= 1'024, "knobs.zk_all_memory_bytes", "is below 1,024");
  bad.Need(knobs.rho_ppm() >= 0 && knobs.rho_ppm() <= kDriftMax, "knobs.rho_ppm", knobs.rho_ppm(), " is not in 0..", kDriftMax);
  const bool both = knobs.election_min_ns() > 0 && knobs.heartbeat_ns() > 0;
  bad.Need(!both || knobs.heartbeat_ns() < knobs.election_min_ns() / 2, "knobs.heartbeat_ns",
           "must be below half of election_min_ns");
  const bool lease = knobs.lease_ns() > 0 && knobs.keepalive_margin_ns() > 0;
  bad.Need(!lease || knobs.keepalive_margin_ns() < knobs.lease_ns(), "knobs.keepalive_margin_ns", "must be below lease_ns");
  bad.Need(knobs.limits_divisor() <= 1'024, "knobs.limits_divisor", knobs.limits_divisor(), " is more than 1024");
  const uint64_t segment = knobs.segment_bytes();
  bad.Need(segment == 0 || (segment >= 4'096 && segment <= (1u << 30)), "knobs.segment_bytes", segment,
           " is not in 4096..1073741824");
}

bool NamesRole(const std::string& name) { return name == kMaster || name == kFollower; }

// `list`: "fault", "operation" or "expect".
void CheckTrigger(const v1::Trigger& on, const char* list, int i, Complaints& bad) {
  const auto at = [list, i](const char* name) { return Field(list, i, name); };
  const int signs = int{!on.event().empty()} + int{!on.probe().empty()} + int{!on.message().empty()} + int{on.step()} +
                    int{!on.mark().empty()};
  bad.Need(signs == 1, at(".on"), "needs exactly one of event, probe, message, step and mark");
  if (!on.event().empty() && !EventNamed(on.event()).has_value()) bad.Name(on.event(), "event", EventNames(), at(".on.event"));
  if (!on.probe().empty() && !ProbeNamed(on.probe()).has_value()) bad.Name(on.probe(), "probe", ProbeNames(), at(".on.probe"));
  if (!on.message().empty()) bad.Name(on.message(), "message", MessageNames(), at(".on.message"));
  if (!on.process().empty()) bad.Process(on.process(), true, false, at(".on.process"));
  bad.Time(on.after_ns(), at(".on.after_ns"));
  bad.Time(on.since_ns(), at(".on.since_ns"));
}

void CheckExpectedEvent(const v1::Expectation& expect, int i, Complaints& bad) {
  const auto at = [i](const char* name) { return Field("expect", i, name); };
  const bool bounded = expect.has_at_least() || expect.has_at_most();
  if (expect.event().empty() && expect.probe().empty() && expect.mark().empty()) {
    const bool limited = !expect.process().empty() || expect.since_ns() != 0 || expect.until_ns() != 0;
    return bad.Need(!limited && !bounded && !expect.has_count(), at(""), "process, since, until and counts need an event or probe");
  }
  if (!expect.event().empty()) bad.Name(expect.event(), "event", EventNames(), at(".event"));
  if (const auto event = EventNamed(expect.event()); event.has_value() && !expect.process().empty()) {
    const bool fits = expect.process()[0] == 'c' ? IsOfClients(*event) : IsOfReplicas(*event);
    bad.Need(fits, at(".process"), "never reports ", expect.event(), "; 'sim list events' says who does");
  }
  if (!expect.process().empty()) bad.Process(expect.process(), true, false, at(".process"));
  bad.Range(expect.since_ns(), expect.until_ns() == 0 ? kTimeMax : expect.until_ns(), at(".since_ns"), at(".until_ns"));
  bad.Need(!bounded || !expect.has_count(), at(".count"), "excludes at_least and at_most");
  bad.Need(!expect.has_at_most() || expect.at_least() <= expect.at_most(), at(".at_most"), "is less than at_least");
}

void CheckExpectedState(const v1::Expectation& expect, int i, Complaints& bad) {
  const auto at = [i](const char* name) { return Field("expect", i, name); };
  const int moments = int{expect.at_ns() != 0} + int{expect.has_on()};
  if (expect.state().empty()) return bad.Need(moments == 0, at(""), "at and on apply only to a state; an event has since and until");
  bad.Need(moments == 1, at(""), "a state needs either at or on");
  bad.Time(expect.at_ns(), at(".at_ns"));
  if (expect.has_on()) CheckTrigger(expect.on(), "expect", i, bad);
  const absl::StatusOr<Condition> condition = Condition::Parse(expect.state());
  if (!condition.ok()) return bad.Need(false, at(".state"), condition.status().message());
  for (const std::string& name : condition->processes()) {
    if (!NamesRole(name)) bad.Process(name, true, false, at(".state"));
  }
}

void CheckExpectationFields(const v1::Plan& plan, Complaints& bad) {
  int violations = 0;
  for (int i = 0; i < plan.expect_size(); ++i) {
    const v1::Expectation& expect = plan.expect(i);
    const auto at = [i](const char* name) { return Field("expect", i, name); };
    const int fields = int{!expect.probe().empty()} + int{expect.outage_max_ns() != 0} + int{!expect.violation().empty()} +
                       int{!expect.event().empty()} + int{!expect.state().empty()} + int{!expect.mark().empty()};
    bad.Need(fields == 1, at(""), "needs exactly one of probe, violation, event, state, mark and an outage_max_ns above 0");
    if (!expect.probe().empty()) bad.Name(expect.probe(), "probe", ProbeNames(), at(".probe"));
    bad.Time(expect.outage_max_ns(), at(".outage_max_ns"));
    violations += int{!expect.violation().empty()};
    bad.Need(violations <= 1, at(".violation"), "a run ends at its first violation, so a plan can expect only one");
    CheckExpectedEvent(expect, i, bad);
    CheckExpectedState(expect, i, bad);
  }
}

void CheckExpectedResult(const v1::Operation& operation, int i, Complaints& bad) {
  const auto at = [i](const char* name) { return Field("operation", i, name); };
  const v1::Operation::Kind kind = operation.kind();
  const bool may_read = kind == v1::Operation::GET && (operation.expect().empty() || operation.expect() == "OK");
  bad.Need(!operation.has_expect_value() || may_read, at(".expect_value"), "applies only to a GET that succeeds");
  if (operation.expect().empty()) return;
  bad.Need(HasSingleResult(kind), at(".expect"), v1::Operation::Kind_Name(kind),
           " has no single result; expect an event or a state");
  std::vector<std::string> codes;
  for (int code = 0; code < v1::Code_descriptor()->value_count(); ++code) codes.emplace_back(v1::Code_descriptor()->value(code)->name());
  bad.Name(operation.expect(), "code", codes, at(".expect"));
}

void CheckScopeOfFault(const v1::Fault& fault, int i, Complaints& bad) {
  const auto at = [i](const char* name) { return Field("fault", i, name); };
  const bool reversible = IsOfLinks(fault.kind()) && fault.kind() != v1::Fault::STRANGER && fault.kind() != v1::Fault::IMPOSTOR &&
                          fault.kind() != v1::Fault::RESOLVER;
  bad.Need(!fault.both_ways() || reversible, at(".both_ways"), "applies only to CUT, DROP, SLOW_LINK and HOLD");
  const bool resolves = fault.kind() == v1::Fault::RESOLVER;
  bad.Need(resolves || fault.answer() == v1::Fault::RIGHT_ADDRESS, at(".answer"), "applies only to RESOLVER");
  bad.Need(v1::Fault::Answer_IsValid(fault.answer()), at(".answer"), "unknown value; plan.proto lists them");
  if (resolves) bad.Most(fault.amount(), kTimeMax, at(".amount"));
  const bool may_drill = fault.kind() == v1::Fault::STRANGER && fault.to_size() == 1 && !fault.to(0).ends_with('*');
  bad.Need(may_drill || !fault.drill(), at(".drill"), "applies only to a STRANGER at the address of one replica");
  const bool drops = fault.kind() == v1::Fault::DROP;
  bad.Need(drops != fault.message().empty(), at(".message"), "is required for DROP, and applies to no other fault");
  bad.Need(fault.message() != "Hello", at(".message"), "a Hello is a part of connecting; use CUT");
  if (!fault.message().empty()) bad.Name(fault.message(), "message", MessageNames(), at(".message"));
  bad.Need(fault.core().empty() || fault.kind() == v1::Fault::CALM, at(".core"), "applies only to CALM");
  const bool garbles = fault.kind() == v1::Fault::GARBLE;
  bad.Need(garbles || fault.input() == v1::Fault::SNAPSHOT, at(".input"), "applies only to GARBLE");
  bad.Need(v1::Fault::Input_IsValid(fault.input()), at(".input"), "unknown value; plan.proto lists them");
  for (const std::string& name : fault.process()) {
    bad.Need(!garbles || name[0] != 'c', at(".process"), "GARBLE applies only to replicas");
  }
  for (const std::string& name : fault.core()) {
    if (!NamesRole(name)) bad.Process(name, true, true, at(".core"));
  }
}

void CheckOperatorsFault(const v1::Plan& plan, int i, Complaints& bad) {
  const v1::Fault& fault = plan.fault(i);
  const auto at = [i](const char* name) { return Field("fault", i, name); };
  bad.Need(fault.process_size() == 1, at(".process"), "an operator acts on one replica at a time");
  bad.Need(!fault.between_effects(), at(".between_effects"), "an operator acts between steps");
  bad.Need(plan.knobs().durability() == v1::Knobs::ALWAYS, at(".kind"), "requires a plan whose logs are always synced");
  const bool beside_stranger = fault.kind() == v1::Fault::START_COPY && HasFault(plan, v1::Fault::STRANGER);
  bad.Need(!beside_stranger, at(".kind"), "a plan has one other cell; remove either START_COPY or STRANGER");
  if (fault.kind() != v1::Fault::WRONG_MEMBERS || fault.process_size() != 1) return;
  for (const std::string& name : fault.to()) bad.Process(name, false, false, at(".to"));
  const bool itself = std::find(fault.to().begin(), fault.to().end(), fault.process(0)) != fault.to().end();
  bad.Need(itself, at(".to"), "a replica's member list must include that replica");
}

void CheckFault(const v1::Plan& plan, int i, const SlewLimits& slews, Complaints& bad) {
  const v1::Fault& fault = plan.fault(i);
  const auto at = [i](const char* name) { return Field("fault", i, name); };
  bad.Need(v1::Fault::Kind_IsValid(fault.kind()) && fault.kind() != v1::Fault::NONE, at(".kind"), "missing");
  bad.Time(fault.at_ns(), at(".at_ns"));
  bad.Time(fault.for_ns(), at(".for_ns"));
  bad.Need(!fault.has_on() || fault.at_ns() == 0, at(".at_ns"), "a fault has either at_ns or on");
  if (fault.has_on()) CheckTrigger(fault.on(), "fault", i, bad);
  CheckScopeOfFault(fault, i, bad);
  const bool hold = fault.kind() == v1::Fault::HOLD;
  const bool stranger = fault.kind() == v1::Fault::STRANGER;
  const bool impostor = fault.kind() == v1::Fault::IMPOSTOR;
  const bool link = IsOfLinks(fault.kind());
  const bool rots = fault.kind() == v1::Fault::BIT_FLIP;
  const bool fails_disk = fault.kind() >= v1::Fault::FAIL_SYNC && fault.kind() <= v1::Fault::NO_SPACE;
  const bool of_operator = IsOfOperator(fault.kind());
  const bool strikes_strangers = fault.kind() == v1::Fault::CRASH_PROCESS || fault.kind() == v1::Fault::PAUSE;
  // The rules for these kinds need to know the replica in advance.
  const bool needs_name =
      stranger || impostor || fault.kind() == v1::Fault::LOSE_DISK || fault.kind() == v1::Fault::WRONG_MEMBERS;
  const auto is_role = [needs_name](const std::string& name) { return NamesRole(name) && !needs_name; };
  for (const std::string& name : fault.process()) {
    bad.Need(!rots || name[0] != 'c' || name == "c*", at(".process"), "BIT_FLIP strikes no client; name a replica");
    bad.Need(!fails_disk || name[0] != 'c' || plan.other_cells() == 0, at(".process"),
             "the disk of a service cannot fail in a plan with other cells; name a replica");
    const bool copies_all = fault.kind() == v1::Fault::START_COPY && name == "r*";
    if (!is_role(name) && !copies_all) bad.Process(name, !rots && !of_operator, !of_operator, at(".process"), strikes_strangers);
  }
  if (of_operator) CheckOperatorsFault(plan, i, bad);
  for (const std::string& name : fault.from()) {
    if (!is_role(name)) bad.Process(name, true, true, at(".from"));
  }
  for (const std::string& name : fault.to()) {
    if (!is_role(name)) bad.Process(name, true, true, at(".to"));
  }
  const bool ends = !fault.from().empty() || (!fault.to().empty() && fault.kind() != v1::Fault::WRONG_MEMBERS);
  bad.Need(link || !ends, at(".from"), "only CUT, DROP, SLOW_LINK, HOLD, RESOLVER, STRANGER and IMPOSTOR have links");
  const bool processes = !fault.process().empty();
  bad.Need(!link || !processes, at(".process"),
           "CUT, DROP, SLOW_LINK, HOLD, RESOLVER, STRANGER and IMPOSTOR name links, not processes");
  const bool single = fault.to_size() == 1 && fault.to(0)[1] != '*';
  bad.Need(!impostor || single, at(".to"), "an IMPOSTOR must impersonate exactly one other process");
  bad.Need(!impostor || plan.certificates(), at(".kind"), "an IMPOSTOR requires a plan with certificates; otherwise it would be accepted");
  bad.Need(!hold || fault.for_ns() > 0, at(".for_ns"), "a HOLD needs a duration");
  for (const std::string& name : fault.to()) bad.Need(!stranger || name[0] == 'r', at(".to"), "only replicas have an address");
  const bool calm = fault.kind() == v1::Fault::CALM;
  bad.Need(!calm || (!fault.has_on() && fault.process().empty()), at(""), "CALM applies to all processes and cannot have a trigger");
  bad.Need(!calm || fault.for_ns() > 0, at(".for_ns"), "a CALM needs a duration");
  bad.Need(!calm || !plan.clocks_lie(), at(".kind"), "CALM cannot be combined with clocks_lie, which lasts for the whole run");
  const bool named = link ? !fault.from().empty() && !fault.to().empty() : !fault.process().empty();
  bad.Need(named || calm || fault.has_on(), at(""), "names no process");
  for (const std::string& name : fault.process()) {
    bad.Need(fault.kind() != v1::Fault::STOP_CLIENT || name[0] == 'c', at(".process"), "STOP_CLIENT applies only to clients");
    bad.Need(fault.kind() != v1::Fault::STOP_REPLICA || name[0] != 'c', at(".process"), "STOP_REPLICA applies only to replicas");
    bad.Need(fault.kind() != v1::Fault::TRANSFER || name[0] != 'c', at(".process"), "TRANSFER applies only to replicas");
  }
  const bool freeze = fault.kind() == v1::Fault::FREEZE_CLOCK;
  bad.Need(!freeze || plan.clocks_lie(), at(".kind"), "FREEZE_CLOCK requires clocks_lie");
  const bool slew = fault.kind() == v1::Fault::FAST_CLOCK || fault.kind() == v1::Fault::SLOW_CLOCK;
  bad.Need(!slew || plan.clock_watch(), at(".kind"), "slews require clock_watch; add 'clock_watch: true' to the plan");
  if (slew) bad.Most(fault.amount(), kSlewMax, at(".amount"));
  bad.Need(!slew || fault.amount() > 0, at(".amount"), "a slew must not be zero");
  // What two slews make until they are noticed must fit into what the shortest promise has to spare, with drifts of at most half
  // of rho.
  const int64_t made = 2 * static_cast<int64_t>(std::min(fault.amount(), kSlewMax)) * kSlewNoticed / kMillion;
  const bool fits = !slew || plan.clocks_lie() || made <= slews.error_max;
  bad.Need(fits, at(".amount"), fault.amount(),
           " is too large for rho_ppm and the shortest of election_min_ns, lease_ns, lock-delays; use at most ",
           slews.error_max / (2 * kSlewNoticed / kMillion), ", or add 'clocks_lie: true'");
  const bool unnoticed = slew && !plan.clocks_lie() && slews.has_pauses;
  bad.Need(!unnoticed, at(".kind"), "a slew is undetectable during a PAUSE, SLOW_CPU or THROTTLE; add 'clocks_lie: true'");
  const bool time = freeze || slew || IsDelay(fault.kind());
  if (time) bad.Most(fault.amount(), kTimeMax, at(".amount"));
}

bool MakesTheCell(const v1::Plan& plan, const std::string& replica) { return std::stoul(replica.substr(1)) <= FoundersOf(plan); }

// Founders with empty directories would make the cell anew if they were a majority. Who else is lost, and when, is for the run to
// judge: it spares the disks that the cell needs.
void CheckLostDisks(const v1::Plan& plan, Complaints& bad) {
  std::set<std::string> lost;
  for (int i = 0; i < plan.fault_size(); ++i) {
    const v1::Fault& fault = plan.fault(i);
    if (fault.kind() != v1::Fault::LOSE_DISK) continue;
    const auto at = [i](const char* name) { return Field("fault", i, name); };
    bad.Need(!fault.process().empty(), at(".process"), "LOSE_DISK must name a replica");
    const bool noticed = fault.for_ns() >= 2 * ElectionMinOf(plan);
    bad.Need(noticed, at(".for_ns"), "a LOSE_DISK must last at least two elections, so that the other replicas detect it");
    bad.Need(!fault.between_effects(), at(".between_effects"), "LOSE_DISK can only be injected between steps");
    for (const std::string& name : fault.process()) {
      const bool one = name[0] == 'r' && name[1] != '*';
      bad.Need(one, at(".process"), "LOSE_DISK must name individual replicas");
      if (one && MakesTheCell(plan, name)) lost.insert(name);
    }
  }
  if (lost.empty()) return;
  const size_t founders = FoundersOf(plan);
  bad.Need(2 * lost.size() < founders, "fault", "LOSE_DISK for ", lost.size(), " of the ", founders,
           " founding replicas is no minority; use EMPTY_DIRECTORY, which is an operator's mistake");
  for (const v1::Fault::Kind kind : {v1::Fault::BIT_FLIP, v1::Fault::STOP_REPLICA, v1::Fault::STRANGER}) {
    bad.Need(!HasFault(plan, kind), "fault", "LOSE_DISK cannot be combined with ", v1::Fault::Kind_Name(kind));
  }
}

void CheckOperation(const v1::Plan& plan, int i, Complaints& bad) {
  const v1::Operation& operation = plan.operation(i);
  const auto at = [i](const char* name) { return Field("operation", i, name); };
  bad.Need(v1::Operation::Kind_IsValid(operation.kind()) && operation.kind() != v1::Operation::NONE, at(".kind"), "missing");
  bad.Process(operation.client(), true, false, at(".client"));
  bad.Need(operation.client()[0] == 'c', at(".client"), "is not a client");
  bad.Time(operation.at_ns(), at(".at_ns"));
  bad.Need(!operation.has_on() || operation.at_ns() == 0, at(".at_ns"), "an operation has either at_ns or on");
  if (operation.has_on()) CheckTrigger(operation.on(), "operation", i, bad);
  CheckExpectedResult(operation, i, bad);
  CheckOptions(operation, "operation", i, bad);
  const bool path = !NamesNode(operation.kind()) || IsCellPath(operation.path());
  bad.Need(path, at(".path"), "\"", operation.path(), "\" is not a path in a cell (write it as \"/dir/file\")");
  const bool sets = operation.kind() == v1::Operation::SET || operation.kind() == v1::Operation::COMPARE_AND_SET;
  const bool may_have_value = sets && operation.bytes() == 0;
  bad.Need(operation.value().empty() || may_have_value, at(".value"), "applies only to SET and COMPARE_AND_SET without bytes");
  bad.Most(operation.value().size(), kContentBytesMax, at(".value"));
  const bool takes_over = operation.kind() == v1::Operation::TAKE_OVER || operation.kind() == v1::Operation::EVICT ||
                          operation.kind() == v1::Operation::ZK_EVICT;
  if (takes_over) bad.Process(operation.of(), true, false, at(".of"));
  bad.Need(takes_over == !operation.of().empty(), at(".of"), "applies only to TAKE_OVER, EVICT and ZK_EVICT");
  // The model of the checkers knows neither ZooKeeper's own znodes nor the characters that it forbids.
  const bool plain = operation.path().size() > 1 && !operation.path().starts_with("/zookeeper") &&
                     std::all_of(operation.path().begin(), operation.path().end(), [](char c) { return c >= ' ' && c <= '~'; });
  const bool names_znode = IsOfZooKeeper(operation.kind()) && NamesNode(operation.kind());
  bad.Need(!names_znode || plain, at(".path"), "must be an ASCII znode path, other than / and /zookeeper");
  bad.Need(!takes_over || operation.of()[0] == 'c', at(".of"), "is not a client");
  bad.Most(operation.joins(), plan.replicas(), at(".joins"));
  const bool replaces = operation.kind() == v1::Operation::REPLACE;
  bad.Need(!replaces || plan.knobs().dead_for_ns() > 0, at(".kind"), "REPLACE needs knobs.dead_for_ns");
  for (const uint32_t listed : operation.listed()) {
    bad.Need(replaces && listed >= 1 && listed <= plan.replicas(), at(".listed"), "applies only to REPLACE, and must name replicas");
  }
  bad.Most(operation.leaves(), plan.replicas(), at(".leaves"));
  bad.Most(operation.moves(), plan.replicas(), at(".moves"));
  bad.Most(operation.in_pod(), operation.joins() != 0 ? plan.replicas() : 0, at(".in_pod"));
  bad.Most(operation.successor(), operation.kind() == v1::Operation::TRANSFER ? plan.replicas() : 0, at(".successor"));
  const bool members = operation.joins() != 0 || operation.leaves() != 0 || operation.moves() != 0;
  bad.Need(members == (operation.kind() == v1::Operation::CHANGE_MEMBERS), at(""),
           members ? "joins, leaves and moves apply only to CHANGE_MEMBERS" : "CHANGE_MEMBERS needs joins, leaves or moves");
}

void CheckPrograms(const v1::Plan& plan, Complaints& bad) {
  std::set<std::string> clients;
  for (int i = 0; i < plan.program_size(); ++i) {
    const v1::Program& program = plan.program(i);
    const auto at = [i](const char* name) { return Field("program", i, name); };
    bad.Need(program.kind() != v1::Program::NONE && v1::Program::Kind_IsValid(program.kind()), at(".kind"), "is missing");
    bad.Process(program.client(), true, false, at(".client"));
    bad.Need(program.client().starts_with('c') && clients.insert(program.client()).second, at(".client"), "is not a free client");
    bad.Most(program.cell(), plan.other_cells(), at(".cell"));
    bad.Most(program.target_cell(), plan.other_cells(), at(".target_cell"));
    bad.Time(program.rescan_ns(), at(".rescan_ns"));
    const bool mirrors = program.kind() == v1::Program::MIRROR || program.kind() == v1::Program::MIRROR_BACK;
    bad.Need(!mirrors || program.cell() != program.target_cell(), at(".target_cell"), "is the same as its cell");
    bad.Need(program.kind() != v1::Program::TRAVELLER || plan.other_cells() > 0, at(".kind"), "needs other_cells");
  }
}

}  // namespace

absl::Status ValidatePlan(const v1::Plan& plan) {
  Complaints bad(plan);
  bad.Need(plan.version() == 1, "version", plan.version(), " is not 1, the only supported version");
  bad.Need(plan.replicas() >= 1 && plan.replicas() <= kReplicasMax, "replicas", plan.replicas(), " is not in 1..", kReplicasMax);
  bad.Most(plan.founders(), plan.replicas(), "founders");
  bad.Most(plan.clients(), kClientsMax, "clients");
  bad.Most(plan.operators(), kClientsMax, "operators");
  bad.Most(plan.proxies(), plan.clients(), "proxies");
  bad.Need(plan.superuser_until_ns() == 0 || !plan.superuser(), "superuser_until_ns", "excludes superuser");
  bad.Most(plan.other_cells(), kReplicasMax, "other_cells");
  bad.Time(plan.knobs().dead_for_ns(), "knobs.dead_for_ns");
  bad.Time(plan.knobs().founding_wait_ns(), "knobs.founding_wait_ns");
  const auto bandwidth = [&bad](uint64_t rate, const char* field) {
    bad.Need(rate == 0 || rate >= 1'000, field, rate, " is less than 1000");
  };
  bandwidth(plan.network().bytes_per_second(), "network.bytes_per_second");
  bandwidth(plan.network().client_bytes_per_second(), "network.client_bytes_per_second");
  bandwidth(plan.network().interface_bytes_per_second(), "network.interface_bytes_per_second");
  bandwidth(plan.disk().bytes_per_second(), "disk.bytes_per_second");
  for (int i = 0; i < plan.release_size(); ++i)
    bad.Process(plan.release(i).process(), false, false, Field("release", i, ".process"));
  CheckPrograms(plan, bad);
  bad.Time(plan.duration_ns(), "duration_ns");
  CheckKnobs(plan.knobs(), bad);
  CheckExpectationFields(plan, bad);
  const v1::Network& network = plan.network();
  bad.Range(network.delay_min_ns(), network.delay_max_ns(), "network.delay_min_ns", "network.delay_max_ns");
  bad.Time(network.late_max_ns(), "network.late_max_ns");
  bad.Share(network.late_ppm(), "network.late_ppm");
  bad.Need(!network.reorder() || !LimitsBandwidth(network), "network.reorder",
           "has no effect with a limit on bandwidth, which keeps messages in order; use late_ppm instead");
  bad.Share(uint64_t{network.loss_ppm()} + network.duplicate_ppm() + network.break_ppm(),
            "network.loss_ppm + duplicate_ppm + break_ppm");
  const auto cost = [&bad](Duration time, const char* field) {
    bad.Need(time >= 0 && time <= kSecond, field, "must be between 0 and 1s");
  };
  cost(plan.cpu().step_ns(), "cpu.step_ns");
  cost(plan.cpu().byte_ns(), "cpu.byte_ns");
  cost(plan.cpu().accept_ns(), "cpu.accept_ns");
  const v1::Disk& disk = plan.disk();
  bad.Range(disk.write_min_ns(), disk.write_max_ns(), "disk.write_min_ns", "disk.write_max_ns");
  bad.Range(disk.sync_min_ns(), disk.sync_max_ns(), "disk.sync_min_ns", "disk.sync_max_ns");
  bad.Share(uint64_t{disk.lost_ppm()} + disk.torn_ppm(), "disk.lost_ppm + torn_ppm");
  bad.Share(uint64_t{disk.lost_ppm()} + disk.service_torn_ppm(), "disk.lost_ppm + service_torn_ppm");
  bad.Need(!disk.syncs_need_space() || plan.knobs().durability() == v1::Knobs::ALWAYS, "disk.syncs_need_space",
           "requires a plan whose logs are always synced");
  bad.Need(disk.volume_bytes() == 0 || disk.volume_bytes() >= (1 << 20), "disk.volume_bytes", disk.volume_bytes(),
           " is less than 1048576");
  const uint32_t block = disk.block_bytes();
  const bool sectors = block >= 512 && block <= 4'096 && (block & (block - 1)) == 0;
  bad.Need(block == 0 || sectors, "disk.block_bytes", block, " is not a power of two from 512 to 4096");
  for (int i = 0; i < plan.clock_size(); ++i) {
    const auto at = [i](const char* name) { return Field("clock", i, name); };
    bad.Process(plan.clock(i).process(), true, false, at(".process"));
    const int64_t drift = plan.clock(i).drift_ppm();
    bad.Need(drift >= -kDriftMax && drift <= kDriftMax, at(".drift_ppm"), drift, " is not in +-", kDriftMax);
    const int64_t rho = RhoOf(plan);
    const int64_t bound = plan.clock_watch() ? rho / 2 : rho;  // beyond half of it the watch doubts the clock
    const bool honest = drift >= -bound && drift <= bound;
    bad.Need(honest || plan.clocks_lie(), at(".drift_ppm"), drift, " is beyond the bound ", bound, ", but clocks_lie is not set");
  }
  if (bad.status().ok()) CheckRegions(plan, bad);
  if (!bad.status().ok()) return bad.status();  // unchecked knobs could overflow the limits
  if (NamesRegion(plan)) return ValidatePlan(ResolveRegions(plan));
  const SlewLimits slews(plan);
  for (int i = 0; i < plan.fault_size() && bad.status().ok(); ++i) CheckFault(plan, i, slews, bad);
  if (bad.status().ok()) CheckLostDisks(plan, bad);
  for (int i = 0; i < plan.operation_size() && bad.status().ok(); ++i) CheckOperation(plan, i, bad);
  if (bad.status().ok()) CheckWorkloads(plan, bad);
  if (bad.status().ok()) CheckQuorums(plan, bad);
  return bad.status();
}

}  // namespace bramah::sim
