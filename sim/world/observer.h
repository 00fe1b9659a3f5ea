// Observer: is notified of what happens in a world, and changes nothing there. All times are simulated real time.
#ifndef BRAMAH_SIM_WORLD_OBSERVER_H_
#define BRAMAH_SIM_WORLD_OBSERVER_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/effects.h"
#include "core/api/step.h"
#include "sim/app/application.h"
#include "sim/app/resource.h"
#include "sim/base/claim.h"
#include "sim/base/local_clock.h"
#include "sim/plan/plan.pb.h"
#include "sim/world/event_queue.h"

namespace bramah::cell {
class Cell;
}

namespace bramah::sim {

class Node;
class World;

// A fault of the plan as it took effect, with groups and "master" resolved to processes.
struct Strike {
  uint32_t number = 0;  // its position in the plan, from 0
  const v1::Fault* fault = nullptr;
  std::vector<ProcessId> processes;
  std::vector<ProcessId> from;  // of a fault of links
  std::vector<ProcessId> to;
  std::string_view skipped = {};  // why it changes nothing; empty: it may take effect
};

// Messages are numbered from 0 in the order in which they are sent.
using MessageId = uint32_t;

// What becomes of a message. kLeft is followed by another fate, or by two if the network duplicates the message.
enum class MessageFate : uint8_t {
  kLeft,           // it has left its sender, possibly after waiting for the processor and the disk
  kDelivered,      // reported before the step that takes it
  kSenderCrashed,  // while it waited for the disk or the processor
  kLost,
  kCut,
  kConnectionBroke,
  kReceiverGone,  // the process, or its end of the connection
};

// A message that joins the queue of a client's connection with limited bandwidth.
struct QueuedMessage {
  MessageKind kind = MessageKind::kNone;
  uint64_t bytes = 0;
  uint64_t bytes_per_second = 0;
  Duration waits = 0;      // behind the earlier messages
  bool overflows = false;  // the buffer is full, so the connection breaks
};

class Observer {
 public:
  virtual ~Observer() = default;
  // Before everything else. The world outlives all later notifications of this run.
  virtual void Attached(const World&) {}
  // After everything else, however the run has ended.
  virtual void Ended(Time) {}

  // ---- processes
  virtual void Booted(Time, ProcessId) {}
  // Everything in memory is gone; `machine`: unsynced writes may be gone too.
  virtual void Crashed(Time, ProcessId, bool /*machine*/) {}
  // The process stops itself; Crashed follows.
  virtual void Halted(Time, ProcessId, const Effects::HaltOp&) {}
  // What was on its disk is gone, too.
  virtual void DiskLost(Time, ProcessId) {}
  // Before Crashed: writes that were not synced are lost, or torn, or both.
  virtual void WritesDamaged(Time, ProcessId, bool /*lost*/, bool /*torn*/) {}
  // A write fails because the replica's own files fill its volume.
  virtual void VolumeFilled(Time, ProcessId) {}
  // An operation fails, without any fault, because its file does not exist.
  virtual void FileMissed(Time, ProcessId, const FileOp&) {}
  // A stored bit has flipped.
  virtual void DiskRotted(Time, ProcessId) {}
  // After Crashed: the halt is not one that a restart repairs, and the process stays down.
  virtual void HaltedForGood(Time, ProcessId, HaltReason, const std::string& /*detail*/) {}
  // Before every Step.
  virtual void Stepping(ProcessId, const Node&, const Input&) {}
  // After every Step, before its effects are carried out.
  virtual void Stepped(Time, ProcessId, const Node&, const Input&, const Effects&) {}
  // The same two for a step of a service's process. EffectsCut and CarriedOut follow such a step too.
  virtual void ServiceStepping(ProcessId, const ServiceInput&) {}
  virtual void ServiceStepped(Time, ProcessId, const ServiceStep&) {}
  // A crash interrupts the latest step after this number of its effects.
  virtual void EffectsCut(Time, ProcessId, size_t /*carried_out*/) {}
  // The effects of the latest step have been carried out, or the crash that interrupted them has happened.
  virtual void CarriedOut(Time, ProcessId) {}
  virtual void DiskOperation(Time, ProcessId, const FileOp&) {}
  // The sync of a file has failed for lack of space, and its dirty data is dropped.
  virtual void SyncFailed(Time, ProcessId, FileId) {}
  // The input of the next Stepped is garbled, and the replica has to reject it.
  virtual void Garbled(Time, ProcessId) {}
  // From now on; only in plans whose clocks lie or are slewed.
  virtual void ClockChanged(Time, ProcessId, const LocalClock&) {}

  // ---- messages
  virtual void Sent(Time, MessageId, ProcessId /*from*/, ProcessId /*to*/, MessageKind, size_t /*frame_bytes*/) {}
  virtual void Queued(Time, ProcessId /*from*/, ProcessId /*to*/, const QueuedMessage&) {}
  virtual void Fared(Time, MessageId, MessageFate) {}
  // Before the Stepped in which `to` takes the message, or the greeting of a new connection.
  virtual void Delivered(Time, ProcessId /*from*/, ProcessId /*to*/, const Message&) {}
  // A replica's message, when it leaves the process.
  virtual void MessageLeft(Time, ProcessId, const Claim&) {}

  // ---- applications
  // The time of an operation has come. The operation is skipped unless the client is `running`. A loop is due once in each round.
  virtual void Due(Time, ProcessId, const v1::Operation&, bool /*running*/) {}
  // Instead of Due: the operation is left out, because its client has not had a session yet.
  virtual void LeftOut(Time, ProcessId) {}
  virtual void Called(Time, ProcessId, const Call&, std::string_view /*path*/) {}
  virtual void Answered(Time, ProcessId, CallId, const v1::Outcome&) {}
  // An operator's command has ended.
  virtual void Ordered(Time, ProcessId, const Application::Order&) {}
  // What a service under test says that it does.
  virtual void ServiceDid(Time, ProcessId, const std::string& /*what*/) {}
  virtual void ServiceSent(Time, MessageId, ProcessId /*from*/, ProcessId /*to*/, const std::string& /*message*/) {}
  // A service's process passes a mark, before the faults that wait for it.
  virtual void Marked(Time, ProcessId, std::string_view /*mark*/) {}
  // A request reached the fenced resource, which acted on it or refused.
  virtual void Requested(Time, const ResourceRequest&, bool /*accepted*/) {}

  // ---- faults
  virtual void Struck(Time, const Strike&) {}
  // A fault that has struck changes something for the first time. Only such a fault counts as injected.
  virtual void TookEffect(Time, uint32_t /*number*/, const v1::Fault&) {}
  // Only of a fault that ends by itself before all are lifted; not of crashes and pauses.
  virtual void FaultEnded(Time, const Strike&) {}
  virtual void Resumed(Time, ProcessId) {}
  // All faults end, for a fault-free period or for good.
  virtual void Lifted(Time) {}
  // A stretch without faults begins.
  virtual void Calmed(Time, Time /*until*/) {}
  // A fault has struck with less than its full strength. The sentence begins with its kind, and may be repeated.
  virtual void Weakened(Time, const std::string& /*what*/) {}
  // An operator has stopped all replicas of the cell, and makes the next one of this saved state, whose sessions will end.
  virtual void Restored(Time, const cell::Cell& /*from*/) {}
  // A consequence of a fault, as a sentence that names the process.
  virtual void Noted(Time, const std::string& /*what*/) {}

  // ---- only for the observer with which the world was made
  // The run has to end: resource.bounded, or a service has broken its promise.
  virtual void Report(std::string_view /*checker*/, Time, const std::string& /*message*/) {}
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_WORLD_OBSERVER_H_
