#include "sim/plan/meanings.h"

namespace bramah::sim {

FaultMeaning MeaningOf(v1::Fault::Kind kind) {
  switch (kind) {
    case v1::Fault::CRASH_PROCESS: return {"crash", "the process crashes"};
    case v1::Fault::CRASH_MACHINE: return {"power loss", "the machine crashes, and unsynced writes may be lost"};
    case v1::Fault::PAUSE: return {"paused", "the process is paused while its clock runs", true};
    case v1::Fault::CUT: return {"cut", "messages are dropped", true};
    case v1::Fault::DROP: return {"dropped", "messages of one kind are dropped", true};
    case v1::Fault::SLOW_LINK: return {"slow link", "messages are delayed", true};
    case v1::Fault::FAIL_SYNC: return {"sync fails", "the next sync fails"};
    case v1::Fault::FAIL_WRITE: return {"write fails", "the next write fails"};
    case v1::Fault::NO_SPACE: return {"disk full", "the disk is full", true};
    case v1::Fault::SLOW_CPU: return {"slow CPU", "each step takes longer, and inputs queue up", true};
    case v1::Fault::THROTTLE: return {"throttled", "the process runs in slices, and stalls in between", true};
    case v1::Fault::SLOW_DISK: return {"slow disk", "the disk is slow", true};
    case v1::Fault::BIT_FLIP: return {"bit flip", "a stored bit flips"};
    case v1::Fault::STOP_CLIENT: return {"stopped", "the client stops permanently"};
    case v1::Fault::FREEZE_CLOCK: return {"clock frozen", "the clock stops", true};
    case v1::Fault::FAST_CLOCK: return {"fast clock", "the clock runs fast", true};
    case v1::Fault::SLOW_CLOCK: return {"slow clock", "the clock runs slow", true};
    case v1::Fault::CALM: return {"no faults", "a fault-free period for all processes, or for its core", true};
    case v1::Fault::HOLD: return {"message held", "the next message is held back"};
    case v1::Fault::STOP_REPLICA: return {"stopped", "the replica and its disk are lost permanently"};
    case v1::Fault::STRANGER: return {"other cell", "the address leads to another cell of the same name", true};
    case v1::Fault::RESOLVER: return {"resolver", "the resolver is slow, down or wrong about these names", true};
    case v1::Fault::TRANSFER: return {"transfer", "the replica transfers leadership if it leads"};
    case v1::Fault::LOSE_DISK: return {"disk lost", "the replica restarts on an empty disk"};
    case v1::Fault::IMPOSTOR: return {"impostor", "the sender claims the identity of the receiver", true};
    case v1::Fault::UPGRADE: return {"upgrade", "the replica restarts with this release"};
    case v1::Fault::MOVE: return {"move", "the replica restarts at another endpoint"};
    case v1::Fault::COPY_DIRECTORY: return {"directory copied", "the operator copies the data directory"};
    case v1::Fault::START_COPY: return {"copy started", "the operator starts a copy of the replica at another address"};
    case v1::Fault::RESTORE: return {"restore", "the operator restores a backup on this replica"};
    case v1::Fault::ROLL_BACK: return {"rolled back", "the replica restarts on an old copy of its directory"};
    case v1::Fault::EMPTY_DIRECTORY: return {"directory emptied", "the replica restarts on an empty directory"};
    case v1::Fault::WRONG_MEMBERS: return {"wrong members", "an empty replica restarts with a wrong member list"};
    case v1::Fault::GARBLE: return {"input garbled", "the replica misreads its next input of one kind"};
    default: return {};
  }
}

std::string_view MeaningOf(v1::Operation::Kind kind) {
  switch (kind) {
    case v1::Operation::GET: return "read a file";
    case v1::Operation::SET: return "write a file";
    case v1::Operation::COMPARE_AND_SET: return "write a file if it is unchanged since this client saw it";
    case v1::Operation::REMOVE: return "remove a node";
    case v1::Operation::LIST: return "list a directory";
    case v1::Operation::LOCK: return "wait for a lock, hold it for hold_ns, release it";
    case v1::Operation::TRY_LOCK: return "the same as LOCK, without waiting";
    case v1::Operation::EPHEMERAL: return "create an ephemeral file and keep it for hold_ns";
    case v1::Operation::CLOSE: return "close the client's handle on the path";
    case v1::Operation::STAT: return "read the metadata of a node";
    case v1::Operation::END_SESSION: return "end the session and open another";
    case v1::Operation::WATCH: return "subscribe to the events of a node";
    case v1::Operation::SET_ACL: return "change the ACL names of a node";
    case v1::Operation::GRANT: return "write an ACL file";
    case v1::Operation::MAKE_DIRECTORY: return "create a directory";
    case v1::Operation::BATCH: return "change several files atomically";
    case v1::Operation::ADD: return "add to the number in a file";
    case v1::Operation::LEAK: return "open a file and leak the handle";
    case v1::Operation::TAKE_OVER: return "take over the session of the client `of`";
    case v1::Operation::CHANGE_MEMBERS: return "add, remove, replace or move a replica";
    case v1::Operation::ASK: return "make a request of the service under test";
    case v1::Operation::TRANSFER: return "ask for a leadership transfer";
    case v1::Operation::EVICT: return "end the session of the client `of`";
    case v1::Operation::BACKUP: return "download a backup";
    case v1::Operation::LIST_LOCKS: return "list the locks at or below the path";
    case v1::Operation::RANDOM: return "make any call with any options; keep a handle that it opens for hold_ns";
    case v1::Operation::ZK_READ: return "as a ZooKeeper client: read at or below the znode, perhaps with watches";
    case v1::Operation::ZK_WRITE: return "as a ZooKeeper client: send several writes, multis and reads at or below the znode";
    case v1::Operation::ZK_WATCH: return "as a ZooKeeper client: set or remove a persistent watch";
    case v1::Operation::ZK_LOCK: return "as a ZooKeeper client: take the lock at the znode, hold it for hold_ns, release it";
    case v1::Operation::ZK_RECONNECT: return "as a ZooKeeper client: write, abandon the connection, and resume after hold_ns";
    case v1::Operation::ZK_BURST: return "as a ZooKeeper client: send many reads at once, and read slowly for hold_ns";
    case v1::Operation::ZK_CLOSE: return "as a ZooKeeper client: close the session";
    case v1::Operation::ZK_EVICT: return "end the ZooKeeper session of the client `of`";
    case v1::Operation::REPLACE: return "replace a dead member with a spare replica from `listed`";
    default: return "";
  }
}

}  // namespace bramah::sim
