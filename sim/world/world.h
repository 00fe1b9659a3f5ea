// World: processes, their clocks and disks, the network between them, the applications on top, and the faults of a plan. It
// drives nodes (servers and clients) through Step exactly as a real driver would, by one queue of events in simulated real time.
//
// If addresses of the plan are mistaken for those of another cell (Fault::STRANGER), that cell is there, too: strangers s1 .. sN
// with the names and the settings of r1 .. rN. What they do is told to the observer, but is no part of the cell under test. In a
// plan with Fault::START_COPY the strangers are copies instead, which have addresses of their own and run only once started.
//
// Everything a world does is a function of the plan; the trace hash is a fold over every input and every effect carried out.
#ifndef BRAMAH_SIM_WORLD_WORLD_H_
#define BRAMAH_SIM_WORLD_WORLD_H_

#include <array>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/api/effects.h"
#include "core/api/step.h"
#include "core/base/hash.h"
#include "core/base/rate_watch.h"
#include "core/replica/view.h"
#include "core/wire/frame.h"
#include "sim/app/application.h"
#include "sim/app/resource.h"
#include "sim/base/claim.h"
#include "sim/base/local_clock.h"
#include "sim/disk/disk.h"
#include "sim/plan/plan.pb.h"
#include "sim/world/connections.h"
#include "sim/world/drill_record.h"
#include "sim/world/event_queue.h"
#include "sim/world/frames.h"
#include "sim/world/garbler.h"
#include "sim/world/interface_queue.h"
#include "sim/world/links.h"
#include "sim/world/observer.h"
#include "sim/world/pending_faults.h"
#include "sim/world/resolver.h"
#include "sim/world/run_queue.h"
#include "sim/world/triggers.h"

namespace bramah::sim {

// A server or a client of the core.
class Node {
 public:
  virtual ~Node() = default;
  virtual void Step(Time now, const Input& input, Effects& out) = 0;
  // The same for a message or call that came together with another one, which follows at once.
  virtual void StepFollowed(Time now, const Input& input, Effects& out) { Step(now, input, out); }
  // A client begins to download the state of the member at `order.endpoint`, on a connection without a session.
  virtual void BeginBackup(Time /*now*/, const Application::Order& /*order*/, Effects& /*out*/) {}
  // A client begins an operation for which IsOfZooKeeper holds.
  virtual void BeginZooKeeper(Time /*now*/, const v1::Operation&, Effects& /*out*/) {}
  virtual SessionId zookeeper_session() const { return SessionId(); }
  // Whether a load balancer would find the server healthy.
  virtual bool healthy() const { return true; }
  // Null: it is a server.
  virtual const client::ClientView* client_view() const { return nullptr; }
  // Null: it is a client.
  virtual const replica::ServerView* server_view() const { return nullptr; }
};

// Makes the node of a process that boots.
using NodeFactory = std::function<std::unique_ptr<Node>(ProcessId)>;
// Whether the others can go on without the disk of a replica.
using CanSpare = std::function<bool(ProcessId)>;

// Carries out a fault that is an operator's action on the machine of a replica.
using Operate = std::function<void(const v1::Fault&, ProcessId)>;
// Why such a fault would change nothing now; empty if it would.
using WhyNotOperate = std::function<std::string_view(const v1::Fault&, ProcessId)>;

// The clocks of a plan: drift as the plan says, offset drawn from its seed. By process.
std::vector<LocalClock> MakeClocks(const v1::Plan& plan);

struct MessageInFlight {
  enum Place : uint8_t { kWaitsForDisk, kInNetwork, kAtReceiver, kWaitsForProcessor, kWaitsForInterface };

  MessageId id = 0;
  ProcessId from = 0;
  ProcessId to = 0;
  Place place = kInNetwork;
  Time arrives = 0;        // kInNetwork
  std::string_view frame;  // valid until the world advances
};

class World {
 public:
  // Steps allowed without time advancing, and per simulated second.
  static constexpr uint64_t kStepsPerInstantMax = 100'000;
  static constexpr uint64_t kStepsPerSecondMax = 200'000;

  // `plan` is expanded and valid; it, `factory` and `observer` outlive the world. `application`: null: each client has an Actor.
  World(const v1::Plan& plan, NodeFactory factory, Observer* observer, const MakeApplication& application = nullptr);
  ~World();
  // Notifies one more observer, which outlives the world. Before the first Advance.
  void AddObserver(Observer* observer);
  // Without it every LOSE_DISK takes the disk.
  void SpareDisksIf(CanSpare can_spare) { can_spare_ = std::move(can_spare); }
  // Without it such faults do nothing.
  void OperateWith(Operate operate, WhyNotOperate why_not = nullptr) {
    operate_ = std::move(operate);
    why_not_operate_ = std::move(why_not);
  }
  World(const World&) = delete;
  World& operator=(const World&) = delete;

  // Does the next thing, if it is due at or before `until`; false if nothing is, and then it is `until`.
  bool Advance(Time until);
  // When the next thing is due; kNever: nothing is.
  Time next_time() const { return queue_.empty() ? kNever : queue_.next_time(); }

  // Takes up what applications have come to want at `now` through something outside this world. REQUIRES: nothing is due before.
  void GrantAllWishes(Time now);

  // Ends all faults: the network is whole and quick against the election time-out, disks are quick and have space, everything
  // that may run runs. Clocks keep their rates; those that stand still go on. None strikes any more.
  void LiftFaults();

  // ---- what an operator can do (machines.cc)
  // Stops the process, and starts it again after `down_for`, even if faults are lifted sooner; kNever: never.
  void Restart(ProcessId replica, Duration down_for);
  // Starts a replica that Restart has stopped for ever.
  void Revive(ProcessId replica);
  // Gives a replica that is down another disk. `lost`: it lacks what the replica has promised.
  void ReplaceDisk(ProcessId replica, Disk disk, bool lost);
  // From now on the replica answers at `endpoint`, and no other does. REQUIRES: it is down.
  void SetEndpoint(ProcessId replica, const std::string& endpoint);
  // Has the application of a client carry out an operator's command; false if it cannot now.
  bool Command(ProcessId client, const v1::Command& order);
  // Tells the observers that the cell is restored.
  void TellRestored(const cell::Cell& from) { Notify(&Observer::Restored, from); }
  void TellEnded() { Notify(&Observer::Ended); }
  void Note(const std::string& what) { Notify(&Observer::Noted, what); }
  // Tells the observers what a client does.
  void Tell(ProcessId client, const std::string& what) { Notify(&Observer::ServiceDid, client, what); }

  // ---- looking in
  const v1::Plan& plan() const { return plan_; }
  Time now() const { return now_; }
  uint64_t trace_hash() const { return hash_; }
  uint64_t events() const { return events_; }
  Probes probes() const { return probes_; }
  uint32_t replicas() const { return replicas_; }
  // Of the plan: replicas, then clients. Strangers follow.
  uint32_t processes() const { return processes_; }
  uint32_t processes_with_strangers() const { return static_cast<uint32_t>(hosts_.size()); }
  // "r2", "c7", "s2"
  const std::string& NameOf(ProcessId process) const { return hosts_[process]->name; }
  const std::string& EndpointAt(ProcessId replica) const { return hosts_[replica]->endpoint; }
  bool IsReplica(ProcessId process) const { return process < replicas_; }
  bool IsStranger(ProcessId process) const { return process >= processes_; }
  bool IsCopy(ProcessId process) const { return process < hosts_.size() && hosts_[process]->is_copy; }
  bool has_copy() const { return IsCopy(processes_); }
  // Null while the process is down.
  const Node* NodeOf(ProcessId process) const { return hosts_[process]->node.get(); }
  // It will never run again: stopped by the plan, or halted because its disk rotted.
  bool GoneForGood(ProcessId process) const { return hosts_[process]->stopped || hosts_[process]->halt.has_value(); }
  // Returns why it has halted for good, if it has.
  std::optional<HaltReason> HaltOf(ProcessId process) const { return hosts_[process]->halt; }
  // It runs, or may run, on a disk that was emptied: a member no longer, whatever it believes.
  bool HasLostDisk(ProcessId process) const { return hosts_[process]->disk_faults.disk_lost; }
  // REQUIRES: a client.
  const Application& ApplicationOf(ProcessId process) const { return *hosts_[process]->actor; }
  Application& ApplicationOf(ProcessId process) { return *hosts_[process]->actor; }
  // Null unless it is a process of a user's service.
  const Service* ServiceOf(ProcessId process) const {
    return hosts_[process]->actor == nullptr ? nullptr : hosts_[process]->actor->service();
  }
  Disk& DiskOf(ProcessId process) { return hosts_[process]->disk; }
  const Disk& DiskOf(ProcessId process) const { return hosts_[process]->disk; }
  const LocalClock& ClockOf(ProcessId process) const { return hosts_[process]->clock; }
  bool IsPaused(ProcessId process) const { return hosts_[process]->paused; }
  // Whether a SLOW_CPU is in force, or the processor has not been idle for a twentieth of the election timeout.
  bool IsBusy(ProcessId process) const;
  bool IsThrottled(ProcessId process) const { return hosts_[process]->cpu.stall > 0; }
  // Whether the queue of its network interface takes more than a twentieth of the election timeout.
  bool IsCongested(ProcessId process) const;
  bool IsOverloaded(ProcessId process) const { return IsThrottled(process) || IsBusy(process) || IsCongested(process); }
  // What faults add to each disk batch of the process, and the time that the bytes of its log still need.
  Duration DiskDelayOf(ProcessId process) const;
  // Whether its disk is full, or a write or sync is due to fail.
  bool IsDiskFailing(ProcessId process) const {
    const DiskFaults& faults = hosts_[process]->disk_faults;
    return faults.no_space + faults.sync_failures + faults.write_failures > 0;
  }
  // Whether a FAIL_SYNC or a FAIL_WRITE still waits for its operation.
  bool IsSyncDueToFail(ProcessId process) const { return hosts_[process]->disk_faults.sync_failures > 0; }
  bool IsWriteDueToFail(ProcessId process) const { return hosts_[process]->disk_faults.write_failures > 0; }
  const Garbler& GarblerOf(ProcessId process) const { return hosts_[process]->garbler; }
  // As the process was last told.
  bool IsClockTrusted(ProcessId process) const { return hosts_[process]->rate.clock_trusted; }
  bool IsImpostor(ProcessId process) const { return hosts_[process]->handshake.impostures > 0; }
  // Whether the resolver is sound for the name of `to`, or `from` has reached that name since it started.
  bool CanFind(ProcessId from, ProcessId to) const;
  // Empty while the process is down, and in a plan without a RESOLVER fault.
  const std::optional<Resolver>& ResolverOf(ProcessId process) const { return hosts_[process]->resolver; }
  const Links& links() const { return links_; }
  // The speed of disks at present.
  const v1::Disk& disk_times() const { return disk_times_; }
  // The replicas that kMaster and kFollower name now.
  std::optional<ProcessId> FindMaster() const;
  std::optional<ProcessId> FindFollower() const;
  // The local instant for which the timer is armed; kNever: it is not.
  Time TimerOf(ProcessId process, TimerId timer) const { return hosts_[process]->timers[static_cast<size_t>(timer)].local; }
  // The messages that were sent and have been neither taken nor lost, in the order in which they were sent.
  std::vector<MessageInFlight> MessagesInFlight() const;
  // Connections that exist at a process.
  size_t ConnectionsOf(ProcessId process) const { return hosts_[process]->connections.size(); }

 private:
  struct Timer {
    Time local = kNever;     // kNever: not armed
    Time deadline = kNever;  // `local` in real time; kNever: not armed, or the clock stands still before it
    Time queued = kNever;    // when its one entry in the queue comes out; kNever: it has none
  };
  struct Batch {
    bool busy = false;
    bool ran = false;    // its time is over; the node may not have heard of it yet
    bool failed = false;
    uint16_t failed_op = 0;
    DiskError error = DiskError::kWriteIo;
    Ticket ticket = 0;
    std::vector<FileOp> ops;
    std::vector<Blob> reads;
    Time transferred_at = 0;  // with limited bandwidth: when its bytes have passed
    Time ends_at = 0;         // the other lane may postpone this
  };
  // A message that waits for its tickets.
  struct Held {
    ConnectionEnd end;
    FrameId frame = 0;
    After after = {};
    Claim claim = {};
    MessageId message = 0;
  };
  // An effect that waits until the time of its step is spent.
  struct Output {
    enum Kind : uint8_t { kSend, kClose, kBatch };
    Kind kind = kSend;
    Held send = {};  // kSend; kClose uses only its `end`
    Lane lane = {};  // kBatch
    Time due = 0;
  };
  struct CrashOrder {
    bool armed = false;
    bool machine = false;
    Duration down_for = 0;
    uint32_t fault = 0;  // its number
  };
  struct Processor {
    bool planned = false;  // Plan.cpu gives it costs
    Duration slow = 0;     // that faults add to each step
    Duration stall = 0;    // that faults put between its slices
    Time busy_until = 0;
    Time idle_at = 0;      // last
    bool in_turn = false;
    uint32_t turn = 0;     // the one that is scheduled; earlier ones are void
    RunQueue queue;
    std::list<Output> outputs;  // in the order of their steps

    bool takes_time() const { return planned || slow > 0 || !queue.empty(); }
  };
  // A network interface of limited bandwidth.
  struct Interface {
    enum Direction : uint8_t { kOut, kIn };
    std::array<InterfaceQueue, 2> queues;  // by direction
    Time received_at = 0;                  // the latest packet
  };
  // An operation that begins again whenever it has ended.
  struct Loop {
    const v1::Operation* planned = nullptr;
    v1::Operation round;  // the present one, as the application sees it
    uint64_t rounds_left = 0;
    uint32_t rounds_ended = 0;  // without those that a crash has cut short
  };
  struct Load {
    bool had_session = false;
    uint32_t shuffled_backlogs = 0;
    std::vector<Loop> loops;  // by number of the client's operation; never resized after the application is made
  };
  struct ClockRates {
    int64_t drift_ppm = 0;       // while the clock goes
    int64_t slew_ppm = 0;        // on top of that
    uint32_t freezes = 0;        // in force
    uint32_t slews = 0;          // likewise
    RateWatch watch;             // of this incarnation, if the plan has its clock watched
    bool clock_trusted = true;   // as the node was told
  };
  struct DiskFaults {
    uint32_t sync_failures = 0;      // due
    uint32_t write_failures = 0;
    uint32_t no_space = 0;           // faults in force
    uint64_t bytes_allowed = 0;      // by the latest of them, to all files together
    uint64_t room_told = 0;  // to the replica, last
    Duration slow_disk = 0;
    bool loses_disk = false;     // when it starts again, if it can be spared then
    bool disk_lost = false;       // or what it had confirmed
    bool late_sync_failed = false;  // during the step that learns it
  };
  struct Handshake {
    bool listening = false;
    FrameId hello = 0;               // valid while listening
    std::string principal;           // as it said itself when it dialled last
    bool client_served = false;      // these two: by its cell, since it started
    bool proxy_served = false;
    std::array<DrillRecord, 2> drill;  // of its client and of its proxy
    uint32_t impostures = 0;         // faults in force
    ProcessId claims = 0;            // if there are: whom it says to be
  };
  struct Host {
    ProcessId id = 0;
    uint32_t number = 0;         // among those of its kind, from 1
    std::string name;
    std::string endpoint;        // of a replica
    LocalClock clock;
    ClockRates rate;
    std::unique_ptr<Node> node;  // null: down
    uint32_t incarnation = 0;    // number of boots
    uint32_t crashes = 0;
    uint64_t batches = 0;
    bool machine_up = true;
    bool is_copy = false;
    bool stopped = false;
    std::optional<HaltReason> halt;
    struct {
      bool recovered = false;
      bool committed = false;
    } once;
    uint64_t machine_starts = 1;
    Time down_until = 0;
    Time kept_down_until = 0;    // by an operator
    Time paused_until = 0;
    bool paused = false;
    std::vector<Happening> backlog;  // of a pause
    Processor cpu;
    Interface interface;
    std::array<Timer, kTimerCount> timers;
    Handshake handshake;
    std::optional<Resolver> resolver;  // while it runs, in a plan with that fault
    std::vector<std::pair<ConnId, ConnectionEnd>> connections;  // sorted by id
    Disk disk;
    std::array<Batch, kLaneCount> lanes;
    std::array<Ticket, kLaneCount> done{};
    std::vector<Held> held;
    DiskFaults disk_faults;
    Garbler garbler;
    CrashOrder between_effects;      // in the middle of the next step
    Load load;                       // clients
    std::unique_ptr<Application> actor;  // clients
  };
  static constexpr ProcessId kAnybody = UINT32_MAX;

  // ---- world.cc: time, processes, inputs
  void AddHost(ProcessId id, const LocalClock& clock);
  void Schedule(Time at, const Happening& what) { queue_.Push(at, what); }
  void ScheduleFaults();
  void Dispatch(const Happening& what);
  void Boot(Host& host);
  void StartApplication(Host& host);
  Application& ApplicationAt(Host& host);
  bool MayLoseMachine(const Host& host) const;
  bool HasLostPromise(const Host& host) const;
  void Crash(Host& host, bool machine, Duration down_for);
  void ScheduleBoot(Host& host, Time at);
  void Pause(Host& host, Duration length);
  void Resume(Host& host);
  void DispatchTogether(const std::vector<Happening>& inputs);
  // Returns whether the input has to wait, for the end of a pause or for the processor.
  bool Defers(Host& host, const Happening& what);
  void Step(Host& host, const Input& input, uint64_t input_hash);
  void CrashBetweenEffects(Host& host);
  // Returns how many of its `effects` the present step carries out before the crash that is armed.
  size_t DrawCutOfEffects(const Host& host, size_t effects);
  void CrashAsOrdered(Host& host, const CrashOrder& order);
  // The clients of the same process, itself included; of another host, itself alone.
  std::vector<ProcessId> SiblingsOf(ProcessId process) const;
  bool WithinBudget();
  void OnTimer(Host& host, const Happening& what);
  void OnClockLook(Host& host);
  void OnCall(Host& host, uint32_t slot);
  void GrantWishes(Host& host);
  void BeginBackup(Host& host, const Application::Order& order);
  void BeginZooKeeper(Host& host, const v1::Operation& operation);
  void SendToResource(Host& host, const ResourceRequest& request);
  void OnRequest(const Happening& what);
  void Fold(uint64_t word) { hash_ = FoldHash(hash_, word); }
  template <class Notification, class... Arguments>
  void Notify(Notification notification, const Arguments&... arguments) const {
    for (Observer* observer : observers_) (observer->*notification)(now_, arguments...);
  }

  // ---- services.cc; all but OnWake and StepCallbacks require a process of a user's service
  void AttachService(Host& host);
  // Runs `handle`, which gives `input` to the process, and carries out what that does. The process first passes `first_mark`.
  void StepService(Host& host, ServiceInput input, absl::FunctionRef<void()> handle, std::string_view first_mark = {});
  void CarryOutService(Host& host, const ServiceStep& step, size_t count, std::string_view first_mark);
  void OnWake(Host& host, uint32_t tag);
  // Makes a step of what the process has done in callbacks of the client library, if anything.
  void StepCallbacks(Host& host);
  void ShuffleBacklog(Host& host);
  void Send(Host& from, const ServiceEffect& message);
  void OnServiceMessage(Host& host, const Happening& what);
  // Returns false if no batch is due.
  bool BeginServiceBatch(Host& host);
  void OnServiceBatchEnded(Host& host);

  // ---- operations.cc; `number` is a position in the list of the host's application
  void AddApplications(const MakeApplication& application);
  void ScheduleOperations(const Host& host);
  void OnOperation(Host& host, uint32_t number);
  void LeaveOut(const Host& host, uint32_t number);
  void LookUp(Host& host, const v1::Operation& operation);
  void StartLoops(const Host& host);
  void ScheduleRound(const Host& host, uint32_t number, Time at);
  void OnRound(Host& host, uint32_t number);
  void OnRoundEnded(Host& host, uint32_t number);

  // ---- bandwidth.cc
  bool HasInterfaces() const { return plan_.network().interface_bytes_per_second() > 0; }
  // Adds to `fate` how long a message from `end` waits for its connection, and keeps its order.
  // REQUIRES: the network has a limit.
  void AwaitConnection(ConnectionEnd end, FrameId frame, Fate& fate);
  // Queues the message that causes `arrival` at the interface of `host`. These three require HasInterfaces().
  void AwaitInterface(Host& host, Interface::Direction direction, const Happening& arrival);
  void ServeInterface(Host& host, Interface::Direction direction);
  void OnInterfaceDone(Host& host, Interface::Direction direction);
  // A close follows the few bytes of its connection that may still wait at the sender's and at the receiver's interface.
  void SendClose(Host& host, ConnectionEnd end);
  void ReceiveClose(const Happening& down);
  // Returns how long the bytes of the batch that begins on `lane` take. REQUIRES: the disk has a limit.
  Duration ShareDiskBandwidth(Host& host, Lane lane);

  // ---- processors.cc
  // False if the input is to be taken now.
  bool Enqueue(Host& host, const Happening& what);
  void ScheduleTurn(Host& host);
  void OnTurn(Host& host);
  void EndSlowCpu(Host& host, Duration amount);
  // Pauses the host until its next slice, unless it is in one.
  void AwaitSlice(Host& host);
  // `planned` counts only if Plan.cpu applies to the host.
  void Spend(Host& host, Duration planned, Duration slow = 0) const;
  bool IsWorking(const Host& host) const { return host.cpu.busy_until > now_; }
  // Keeps an effect of the present step until the processor has done its work so far. REQUIRES: IsWorking(host).
  void AwaitProcessor(Host& host, Output output);
  // Carries out the effects that are due by `until`.
  void ReleaseOutputs(Host& host, Time until);
  // The process dies with the effects that still wait.
  void DropOutputs(Host& host, bool machine);

  // ---- effects.cc: what a step asked for
  void CarryOut(Host& host, size_t count);
  void CarryOutEach(Host& host, size_t count);
  void OnArm(Host& host, const Effects::TimerOp& op);
  void SetDeadline(Host& host, TimerId id);
  void OnSend(Host& host, const Effects::SendOp& op);
  void LeaveOrHold(Host& host, const Held& send);
  FrameId FrameOf(const Effects::SendOp& op);
  void ForgetLatest();
  void OnDisk(Host& host, const Effects::DiskOp& op);
  void OnReply(Host& host, const Effects::ReplyOp& op);
  void OnHalt(Host& host, const Effects::HaltOp& op);
  void FoldEvent(const CoreEvent& event);

  // ---- disks.cc: batches under way
  void BeginBatch(Host& host, Lane lane);
  void ScheduleBatchEnd(const Host& host, Lane lane);
  Duration BatchTime(const Host& host, const Batch& batch) const;
  Duration OperationTime(FileOp::Kind kind, uint64_t draw) const;
  void OnDiskTime(Host& host, Lane lane);
  void RunBatch(Host& host, Batch& batch);
  std::optional<DiskError> InjectedError(Host& host, const FileOp& op, bool running);
  bool MayFailLateSync(const Host& host, bool running) const;
  bool FinishLossMark(Host& host);
  void OnDiskReady(Host& host, Lane lane);
  // As in DiskRoom.
  uint64_t RoomOf(const Host& host) const;
  void ReleaseHeld(Host& host);
  void CutBatches(Host& host);

  // ---- network.cc: connections and messages
  void OnConnect(Host& host, const Effects::ConnectOp& op);
  void OnListen(Host& host, const Effects::ConnectOp& op);
  void OnClose(Host& host, ConnId conn);
  void OnDialed(const Happening& what);
  void OnUp(const Happening& what);
  void OnDown(const Happening& what);
  void OnFrame(const Happening& what);
  void Leave(Host& host, ConnectionEnd end, FrameId frame, const Claim& claim, MessageId message);
  void Transmit(ConnectionEnd end, Happening arrival);
  void KeepOrder(ConnectionEnd from, bool cut, Fate& fate);
  void TellDown(ConnectionEnd end, Time at, CloseReason why);
  void Reset(ConnectionEnd silent);
  void DropConnections(Host& host, bool silently);
  void DropBacklog(Host& host);
  void Refuse(ConnectionEnd dialler, bool silently);
  void Attach(Host& host, ConnId conn, ConnectionEnd end);
  void Detach(Host& host, ConnId conn);
  ConnectionEnd FindEnd(const Host& host, ConnId conn) const;
  Resolver::Route LookUpName(Host& host, ConnId conn, const std::string& name);
  void NoteService(Host& host, const Input& input);
  bool CanTellDrill(const Host& host) const;
  ProcessId Reached(ProcessId from, ProcessId replica) const;
  bool AreOthersOverloaded(ProcessId replica) const;
  ProcessId Dialled(const Host& host, ConnId conn, std::string_view endpoint) const;
  void EndStaleConnections();
  void BreakMisled();
  // What `host` says to whom it dials, `hello` if it is honest.
  v1::Hello Greeting(const Host& host, const v1::Hello& hello);
  // Ends what `host` has dialled, so that it greets anew.
  void HangUp(const Host& host);
  // What the certificate of a process says.
  Proven ProvenBy(const Host& host) const;
  bool KnowsCell(FrameId hello);

  // ---- calms.cc
  void BeginCalm(const Strike& strike);
  void EndCalm();
  void EndFaultsOf(Host& host);
  // Takes the core of the present calm out of a fault. Returns whether nothing is left of the fault.
  bool SpareCore(Strike& strike);

  // ---- faults.cc
  void FireTriggers(const Host& host, const Effects* effects, const Probes& probes);
  void FireTriggers(const Host& host, const Triggers::ServiceSign& sign);
  void Inject(Strike strike);
  void ApplyFault(uint32_t number, ProcessId trigger);
  void EndFault(const Strike& strike);
  void SetClock(Host& host, Duration jump);
  void StrikeProcess(const Strike& strike, Host& host);
  // Records what the fault is about to change at `host`, or lets it wait for its effect.
  void ExpectEffect(const Strike& strike, const Host& host);
  void AwaitEffect(const Strike& strike, PendingFaults::Place place);
  void TakeEffect(uint32_t number);
  // A fault of this kind is in force at `place`, and changes something now.
  void TakeEffect(v1::Fault::Kind kind, PendingFaults::Place place) {
    if (!pending_faults_.Has(kind)) return;
    for (const uint32_t number : pending_faults_.Take(now_, kind, place)) TakeEffect(number);
  }
  void TakeEffectOfGarbler(Host& host);
  // A packet is put on a link, whose faults take effect. Returns whether it is cut off.
  bool MeetsCut(ProcessId from, ProcessId to);
  void LoseDisk(Host& host);
  void Pretend(Host& host, ProcessId other, int sign);
  void Mislead(const v1::Fault& fault, ProcessId from, ProcessId replica, int sign);
  void ChangeLinks(const Strike& strike, int sign);
  bool StrikesDiskOfService(const v1::Fault& fault, ProcessId process) const;
  std::string_view WhySkipped(const Strike& strike) const;
  std::vector<ProcessId> Resolve(const google::protobuf::RepeatedPtrField<std::string>& names, ProcessId trigger) const;

  const v1::Plan& plan_;
  NodeFactory factory_;
  Observer* observer_;
  std::vector<Observer*> observers_;  // with observer_, if there is one
  CanSpare can_spare_;
  Operate operate_;
  WhyNotOperate why_not_operate_;
  uint32_t replicas_;
  uint32_t processes_;
  EventQueue queue_;
  Frames frames_;
  Links links_;
  Connections connections_;
  v1::Disk disk_times_;
  std::vector<std::unique_ptr<Host>> hosts_;
  Triggers fault_triggers_;
  Triggers operation_triggers_;
  std::vector<Strike> strikes_;  // of the faults that end by themselves
  PendingFaults pending_faults_;
  std::vector<bool> took_effect_;  // by number of the fault
  MessageId messages_sent_ = 0;
  bool lifted_ = false;
  std::vector<ProcessId> core_;  // of the present calm; empty: none
  uint32_t lifts_ = 0;  // how often faults were lifted; what struck before has no end of its own
  FencedResource resource_;
  std::vector<ResourceRequest> requests_;  // all that were sent to it
  struct Letter {
    uint32_t from;
    std::string text;
  };
  std::vector<Letter> messages_;  // all that applications sent each other
  Effects effects_;
  bool followed_ = false;  // what happens is a message or call that came together with the next one
  struct {
    const google::protobuf::Message* body = nullptr;
    FrameId frame = 0;  // with a reference, if there is a body
  } latest_;            // message of the step that is carried out
  std::string scratch_;
  Time now_ = 0;
  uint64_t hash_ = 0;
  uint64_t events_ = 0;
  Probes probes_;
  // These are the recent steps, which WithinBudget limits.
  struct {
    uint64_t in_instant = 0;
    uint64_t in_second = 0;
    Time second = 0;
  } pace_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_WORLD_WORLD_H_
