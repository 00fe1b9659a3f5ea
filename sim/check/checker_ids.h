// The checkers by name. An id is stable: plans, mutants and scripts name checkers by it.
#ifndef BRAMAH_SIM_CHECK_CHECKER_IDS_H_
#define BRAMAH_SIM_CHECK_CHECKER_IDS_H_

#include <cstddef>
#include <iterator>
#include <string>
#include <string_view>

namespace bramah::sim {

struct CheckerInfo {
  std::string_view id;       // "raft.election_safety"
  std::string_view meaning;  // what it holds true of every run, in a line
};

// Add new ones at the end: the files of campaigns store counts by position.
inline constexpr CheckerInfo kCheckers[] = {
    {"raft.election_safety", "each term has at most one leader, elected by a majority, and one vote per voter"},
    {"raft.leader_append_only", "a leader never rewrites its own log"},
    {"raft.log_matching", "logs that share an entry also share all earlier entries"},
    {"raft.leader_completeness", "a leader has every entry that was committed in an earlier term"},
    {"raft.state_machine_safety", "no two replicas apply different entries at the same index"},
    {"raft.commit_monotonic", "the commit index never decreases or passes the end of the log"},
    {"raft.durable_before_ack", "state is durable before a message that acknowledges it is sent"},
    {"raft.electable", "a replica whose durable log could win an election has every committed entry"},
    {"raft.true_match", "a follower has the entries that its leader counts for it, or is in a later term"},
    {"raft.configuration", "a replica uses the latest membership in its log"},
    {"raft.authority_overlap", "no two replicas hold a leader lease at the same time"},
    {"state.digest", "replicas that have applied the same entries are in the same state"},
    {"trace.repeatable", "two runs of the same plan produce the same trace"},
    {"core.check", "no assertion fails and no run crashes"},
    {"resource.bounded", "a run stays within its step limits per instant and per simulated second"},
    {"service.promise", "the service under test satisfies its own invariants"},
    {"lock.mutual_exclusion", "a lock has no conflicting holders of any permit, and every holder has a session"},
    {"lock.two_believers", "no two clients believe that they hold conflicting locks at the same time"},
    {"lock.generation", "the generation increases exactly when a lock goes from free to held"},
    {"lock.delay", "a lost lock is not granted before its lock-delay expires"},
    {"lock.fifo", "a lock is granted in request order"},
    {"lock.certainty", "no other session gets a lock within the time for which its holder was certain of it"},
    {"lock.listing", "a list of locks shows exactly the current holders and waiters"},
    {"sequencer.fencing", "a resource that has seen the highest fencing token rejects former holders"},
    {"session.lease_order", "no session ends before its client's local lease expires"},
    {"session.chosen_lease", "no lease is longer than its client chose"},
    {"session.exactly_once", "a call with a sequence number takes effect at most once"},
    {"session.epoch_fence", "no request for an earlier master takes effect after a later epoch begins"},
    {"session.suffix_loss", "once a call fails because its session has expired, all later calls of that session fail"},
    {"ephemeral.lifetime", "an ephemeral node exists exactly as long as it is referenced"},
    {"handle.instance", "a handle acts only on the node instance that it opened, and only for its session"},
    {"acl.enforced", "handles and calls by path have only the rights that the ACLs granted"},
    {"cache.no_stale_read", "every response that a client could serve from its cache matches the latest state"},
    {"cache.write_wait", "no write waits longer than a lease for cache invalidation"},
    {"event.order", "events report changes that have happened, in order and without duplicates"},
    {"event.delivery", "each event is delivered within a few round trips, unless its client is disrupted"},
    {"read.stale", "a stale read returns the state at the index that it reports, and a client's reads are monotonic"},
    {"history.reply", "each response is valid for its request"},
    {"history.linearizable", "the history of calls on each path is linearizable"},
    {"raft.member_change", "no id is reused, a learner votes only when it has caught up, and no removal breaks the quorum"},
    {"raft.transfer", "a successor has the leader's whole log, and a transfer ends in time"},
    {"raft.pre_vote", "a follower of a live leader grants no pre-vote"},
    {"cell.acknowledged_writes", "no master, backup or restored cell lacks a write that was acknowledged before it"},
    {"cell.incarnation", "a restored cell waits out old leases, and its fencing tokens exceed all earlier ones"},
    {"operator.rights", "a command that needs an operator succeeds only for one, and is denied only to others"},
    {"operator.done", "the effect of an acknowledged command survives any failure"},
    {"operator.features", "no replica stores an entry that its release does not know"},
    {"operator.founding",
     "an empty replica listens before it founds a cell, and never founds one after it has seen an existing cell"},
    {"operator.stale_stops", "a replica stops permanently if and only if it has evidence that its directory is stale"},
    {"operator.rejoin", "a replica takes a new id if and only if it has lost its place, and never one that was used"},
    {"operator.replacement",
     "a watcher replaces only a member that has been silent for the timeout, and only with a listed replica"},
    {"proxy.lease_order", "no session expires before the lease that a proxy has promised for it"},
    {"proxy.dead_client_ends", "a proxy keeps no session of a client that is silent for two leases"},
    {"name.right_cell", "bramah::Cells: a path reaches the cell that it names"},
    {"mirror.was_true", "bramah mirror: a copy holds only what its source once held, and lacks only what the source once lacked"},
    {"mirror.monotonic", "bramah mirror: no file of a copy goes back to an earlier state"},
    {"mirror.converges", "bramah mirror: without faults and changes, a copy becomes equal to its source"},
    {"dns.was_true", "bramah dns: an answer shows what its file once held"},
    {"dns.age", "bramah dns: an answer is no older than its bound, and without faults the zone is served"},
    {"dns.size", "bramah dns: a response over UDP fits its limit"},
    {"dns.member", "bramah dns: without faults, answers list exactly the live members"},
    {"zk.order", "the requests of a ZooKeeper session take effect and are answered in order, also across connections"},
    {"zk.linearizable", "each ZooKeeper response matches the model, in a state no older than any seen before its request"},
    {"zk.watch_order", "a ZooKeeper client gets the events of its watches, each before a response that shows the change"},
    {"zk.watch_kept", "a ZooKeeper watch that is set again after a reconnect fires for what was missed, or stays set"},
    {"zk.session", "a ZooKeeper session ends no sooner than its timeout, and is reported as expired only when it has ended"},
    {"zk.ephemeral_lifetime", "an ephemeral znode exists until it is deleted or its session ends"},
    {"zk.lock_exclusion", "under ZooKeeper's lock recipe, no two clients believe that they hold the lock at the same time"},
    {"lease.leader", "a leader lease rests on acknowledgements of a majority, whose members keep their promises"},
    {"lease.session", "each premise of a session lease holds when the lease is granted or accepted"},
    {"lease.cache", "each premise of a cache lease holds when the lease is granted or accepted"},
    {"lease.proxy", "a proxy promises no more than the master has promised to it"},
    {"cause.halt", "a replica halts or steps down only for a failure that it cannot heal or that others can take over"},
    {"cause.session", "a session ends only on request, or if its client could not reach a master for long enough"},
    {"cause.lock", "a lock is lost only with its handle, its node or its session"},
    {"cause.refusal", "each refusal agrees with the ACLs, the state and the limits"},
    {"cause.timeout", "a call times out only if a fault or its own limit explains that"},
    {"cause.feature", "each feature that is on does its work unless a fault prevents it"},
    {"plan.expectation", "a run shows what its plan expects"},
    {"liveness.majority", "a connected majority elects a master and serves its clients, whatever happens to the rest"},
    {"liveness.progress", "without faults, a master serves within a time bound and every call completes"},
    {"liveness.stable", "without faults, a leader is elected within a few elections and stays leader"},
    {"liveness.drain", "without faults, all replicas apply the same entries and the sessions of departed clients end"},
    {"liveness.maintenance",
     "without faults, all features are on and an operator can repair the members and transfer leadership"},
    {"liveness.traffic", "without faults, a leader sends a follower little more than the follower is missing"},
    {"name.same_cell", "a process that a cell has served uses no other cell at its addresses"},
    {"name.latest_members", "a process learns the members, also through a proxy, and dials them, also in a later session"},
    {"operator.copy", "nothing that a copy of a cell does changes its running original"},
    {"library.leader", "SessionKeeper::Lead: one leader at a time, with rising fencing tokens and a loss between elections"},
    {"library.guard", "bramah lock: a command is dead before another one gets its lock"},
    {"library.order", "pipelined calls on a path take effect in order, and a call that is given up ends"},
    {"library.tree", "followers show only what the cell once held, and a TreeCache goes back only with a restore"},
    {"library.converges", "a keeper that awaits no answer has a session, stands, and shows the cell's state"},
    {"mirror.claim",
     "bramah mirror: it guards each change, keeps to the source, target and ACL that it has claimed, and copies no own copy"},
    {"cache.premise", "all that a cached answer depends on is recorded, and a write invalidates all that it changes"},
    {"cause.limit", "connections, sessions, handles, request rates and writes in flight stay within their limits"},
    {"cause.holder", "a holder of a lock, and its command, outlast an outage of 40 % of the lease"},
    {"session.dead_ends", "a silent session ends when its lease and the longest wait that can have delayed it have passed"},
    {"resource.memory", "a replica keeps a bounded backlog, and a bounded part of the entries that it has applied and written"},
    {"resource.disk", "a replica's own files never fill its volume, and its state stays within a quarter of it"},
    {"resource.log_lag", "entries that wait are written whenever the disk works"},
    {"name.last_address", "whatever the resolver does, every second dial of a name goes to the address where it was reached"},
    {"state.model", "each entry and each read gives what a second implementation of the cell gives, also after a snapshot"},
    {"cell.generation", "a generation never names two states of one path, also across removals and restores"},
    {"acl.tree", "a tree has the given ACL names when its walk ends, and each change of a node had the right to it"},
    {"lock.removal", "a removal by path ends no other session's hold without `force`"},
    {"operator.rollback", "a client ends its session exactly at a master that lacks entries which the session has seen"},
    {"operator.displaced", "a replica at another address than its recorded one dials no member and sends no request of Raft"},
    {"operator.recovery", "the advice of status leads to one serving cell with all acknowledged writes, also after mistakes"},
    {"operator.replaced", "a replica stands aside, and grants nothing, exactly when it has dialled a restore of its cell"},
};
inline constexpr size_t kCheckerCount = std::size(kCheckers);

// A position in kCheckers, found at compile time. An unknown id does not compile.
struct CheckerIndex {
  consteval CheckerIndex(const char* id) {  // NOLINT(google-explicit-constructor): callers write the id as a literal
    while (kCheckers[value].id != id) ++value;
  }
  size_t value = 0;
};

bool IsChecker(std::string_view id);
// Whether a run can go on after it has fired: not behind a failed check, nor without the steps that were too many.
bool MayBeIgnored(std::string_view id);

// A service may begin its message with the id of a checker and ": ". Removes that and returns the id, or else `otherwise`.
std::string_view TakeChecker(std::string& message, std::string_view otherwise);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CHECKER_IDS_H_
