#include "sim/world/world.h"

#include <algorithm>

#include "core/base/check.h"
#include "sim/plan/plan.h"
#include "sim/plan/streams.h"

namespace bramah::sim {
namespace {

constexpr Duration kClockOffsetMax = 1'000 * kSecond;
constexpr Duration kResourceLateMax = 15 * kSecond;

uint64_t HashOf(const google::protobuf::Message& message, std::string* scratch) {
  scratch->clear();
  message.AppendToString(scratch);
  return Hash64(*scratch);
}

uint64_t HashOf(const Boot& boot) {
  uint64_t hash = boot.seed;
  for (const FileInfo& file : boot.files) {
    hash = FoldHash(hash, static_cast<uint64_t>(file.id.kind));
    hash = FoldHash(FoldHash(hash, file.id.seq), file.size);
  }
  return hash;
}

// How many replicas the other cell has.
uint32_t StrangersOf(const v1::Plan& plan) {
  const bool any = std::any_of(plan.fault().begin(), plan.fault().end(),
                               [](const v1::Fault& fault) { return fault.kind() == v1::Fault::STRANGER; });
  return any || HasCopy(plan) ? plan.replicas() : 0;
}

bool AreCallsOfOne(const Happening& first, const Happening& second) {
  return first.kind == Happening::kCall && second.kind == Happening::kCall && first.process == second.process &&
         first.incarnation == second.incarnation;
}

}  // namespace

std::vector<LocalClock> MakeClocks(const v1::Plan& plan) {
  std::vector<LocalClock> clocks(plan.replicas() + plan.clients());
  const uint64_t seed = plan.clock_seed() == 0 ? plan.seed() : plan.clock_seed();
  for (size_t i = 0; i < clocks.size(); ++i) {
    clocks[i].offset = Between(Draw(seed, Stream::kClockOffset, i, 0), 0, kClockOffsetMax);
  }
  for (const v1::Clock& clock : plan.clock()) {
    const uint32_t number = static_cast<uint32_t>(std::stoul(clock.process().substr(1)));
    clocks[(clock.process()[0] == 'r' ? 0 : plan.replicas()) + number - 1].drift_ppm = clock.drift_ppm();
  }
  const uint32_t per_process = std::max(1U, plan.sessions_per_process());
  for (uint32_t i = 0; i < plan.clients(); ++i) clocks[plan.replicas() + i] = clocks[plan.replicas() + i - i % per_process];
  return clocks;
}

World::World(const v1::Plan& plan, NodeFactory factory, Observer* observer, const MakeApplication& application)
    : plan_(plan),
      factory_(std::move(factory)),
      observer_(observer),
      replicas_(plan.replicas()),
      processes_(plan.replicas() + plan.clients()),
      links_(plan.seed(), plan.network(), processes_, StrangersOf(plan), RegionMap(plan)),
      disk_times_(plan.disk()),
      took_effect_(static_cast<size_t>(plan.fault_size())) {
  std::vector<LocalClock> clocks = MakeClocks(plan);
  clocks.resize(processes_ + StrangersOf(plan));
  for (ProcessId id = 0; id < clocks.size(); ++id) AddHost(id, clocks[id]);
  AddApplications(application);
  ScheduleFaults();
  for (const auto& host : hosts_) ScheduleBoot(*host, 0);
  if (observer != nullptr) AddObserver(observer);
}

void World::AddObserver(Observer* observer) {
  observers_.push_back(observer);
  observer->Attached(*this);
}

void World::AddHost(ProcessId id, const LocalClock& clock) {
  Host& host = *hosts_.emplace_back(std::make_unique<Host>());
  host.id = id;
  host.clock = clock;
  host.rate.drift_ppm = clock.drift_ppm;
  const char kind = IsReplica(id) ? 'r' : IsStranger(id) ? 's' : 'c';
  host.number = id + 1 - (IsReplica(id) ? 0 : IsStranger(id) ? processes_ : replicas_);
  host.name = kind + std::to_string(host.number);
  host.endpoint = host.name;
  host.stopped = host.is_copy = IsStranger(id) && HasCopy(plan_);
  const v1::Cpu& cpu = plan_.cpu();
  host.cpu.planned = id < replicas_ + plan_.proxies() && cpu.step_ns() + cpu.byte_ns() + cpu.accept_ns() > 0;
}

// Before anything else of the same instant: a cut from the start is in force when the first packet leaves.
void World::ScheduleFaults() {
  for (int i = 0; i < plan_.fault_size(); ++i) {
    const v1::Fault& fault = plan_.fault(i);
    const Happening what{.kind = Happening::kFault, .a = static_cast<uint32_t>(i), .b = kAnybody};
    fault.has_on() ? fault_triggers_.Add(fault.on(), what) : Schedule(fault.at_ns(), what);
  }
}

World::~World() = default;

// ---------------------------------------------------------------------------------------------------------------------- time

bool World::Advance(Time until) {
  if (queue_.empty() || queue_.next_time() > until) {
    now_ = std::max(now_, until);
    return false;
  }
  if (queue_.next_time() > now_) {
    now_ = queue_.next_time();
    pace_.in_instant = 0;
  }
  const Happening what = queue_.Pop();
  followed_ = what.kind == Happening::kCall && next_time() == now_ && AreCallsOfOne(what, queue_.next());
  Dispatch(what);
  followed_ = false;
  return true;
}

void World::GrantAllWishes(Time now) {
  for (ProcessId client = replicas_; client < processes_; ++client) {
    Host& host = *hosts_[client];
    const Service* const service = host.actor->service();
    if (host.actor->wishes().empty() && (service == nullptr || !service->HasEffects())) continue;
    if (now > now_) pace_.in_instant = 0;
    now_ = std::max(now_, now);
    StepCallbacks(host);
    GrantWishes(host);
  }
}

void World::Dispatch(const Happening& what) {
  switch (what.kind) {
    case Happening::kFault:
      return ApplyFault(what.a, what.b);
    case Happening::kFaultEnd:
      return what.incarnation == lifts_ ? EndFault(strikes_[what.a]) : void();
    case Happening::kDialed:
      return OnDialed(what);
    case Happening::kUp:
      return OnUp(what);
    case Happening::kDown:
      return ReceiveClose(what);
    case Happening::kFrame:
      return OnFrame(what);
    case Happening::kAtInterface:
      return AwaitInterface(*hosts_[what.process], Interface::kIn, what);
    case Happening::kInterfaceDone:
      return OnInterfaceDone(*hosts_[what.process], static_cast<Interface::Direction>(what.small));
    case Happening::kRequest:
      return OnRequest(what);
    default:
      break;
  }
  Host& host = *hosts_[what.process];
  if (what.kind == Happening::kBoot) {
    if (host.node == nullptr && now_ >= host.down_until && !GoneForGood(what.process)) Boot(host);
    return;
  }
  if (what.kind == Happening::kOperation) return OnOperation(host, what.a);
  const bool for_anybody = what.kind == Happening::kMessage;  // whoever runs there when it arrives
  if (host.node == nullptr && for_anybody) Notify(&Observer::Fared, what.message, MessageFate::kReceiverGone);
  if (host.node == nullptr || (what.incarnation != host.incarnation && !for_anybody)) return;
  if (what.kind == Happening::kDisk) return OnDiskTime(host, static_cast<Lane>(what.small));
  if (what.kind == Happening::kSpent) return ReleaseOutputs(host, now_);
  if (what.kind == Happening::kResume) {
    if (!host.paused || now_ < host.paused_until) return;
    Notify(&Observer::Resumed, host.id);
    if (plan_.shuffled_backlogs() && ServiceOf(host.id) != nullptr) ShuffleBacklog(host);
    return Resume(host);
  }
  if (Defers(host, what)) return;
  switch (what.kind) {
    case Happening::kTurn:
      return what.a == host.cpu.turn && !host.cpu.queue.empty() ? OnTurn(host) : void();
    case Happening::kTimer:
      return OnTimer(host, what);
    case Happening::kDiskReady:
      return OnDiskReady(host, static_cast<Lane>(what.small));
    case Happening::kClockLook:
      return OnClockLook(host);
    case Happening::kCall:
      return OnCall(host, what.a);
    case Happening::kRound:
      return OnRound(host, what.a);
    case Happening::kBackup:
      return BeginBackup(host, host.actor->orders()[what.a]);
    case Happening::kZooKeeper:
      return BeginZooKeeper(host, *host.actor->operations()[what.a]);
    case Happening::kWake:
      return OnWake(host, what.a);
    case Happening::kMessage:
      return OnServiceMessage(host, what);
    default:
      return;
  }
}

// ------------------------------------------------------------------------------------------------------------------ processes

void World::ScheduleBoot(Host& host, Time at) {
  host.down_until = std::max(host.down_until, at);
  if (host.down_until < kNever) Schedule(host.down_until, {.kind = Happening::kBoot, .process = host.id});
}

void World::Boot(Host& host) {
  LoseDisk(host);
  if (host.rate.freezes > 0) TakeEffect(v1::Fault::FREEZE_CLOCK, {host.id});
  if (host.rate.slews > 0) TakeEffect(host.rate.slew_ppm > 0 ? v1::Fault::FAST_CLOCK : v1::Fault::SLOW_CLOCK, {host.id});
  host.machine_up = true;
  host.handshake.client_served = false;
  host.handshake.drill = {};
  const auto misresolves = [](const v1::Fault& fault) { return fault.kind() == v1::Fault::RESOLVER; };
  if (std::any_of(plan_.fault().begin(), plan_.fault().end(), misresolves)) host.resolver.emplace();
  host.handshake.proxy_served = host.number > plan_.proxies();
  host.timers.fill(Timer());
  host.lanes = {};
  host.done.fill(0);
  host.node = factory_(host.id);
  if (host.actor != nullptr) host.actor->SetView(host.node->client_view());
  const uint64_t seed = Draw(plan_.seed(), Stream::kBoot, host.id, host.incarnation++);
  Notify(&Observer::Booted, host.id);
  const std::vector<FileInfo> files = host.disk.List();
  Identity identity;
  identity.cell = "local";
  identity.member = ReplicaId(host.number);
  bramah::Boot boot;
  boot.seed = seed;
  boot.machine = host.machine_starts;
  if (host.actor == nullptr) {
    boot.expect = &identity;
    boot.files = files;
    boot.volume_bytes = plan_.disk().volume_bytes() + plan_.disk().other_bytes();
    boot.room_bytes = host.disk_faults.room_told = RoomOf(host);
  }
  boot.secret.low = Draw(plan_.seed(), Stream::kSecret, host.id, 2 * host.incarnation);
  boot.secret.high = Draw(plan_.seed(), Stream::kSecret, host.id, 2 * host.incarnation + 1);
  host.rate.watch = RateWatch();
  host.rate.clock_trusted = true;
  const uint32_t incarnation = host.incarnation;
  Step(host, boot, HashOf(boot));
  if (plan_.clock_watch()) OnClockLook(host);
  if (host.actor == nullptr || host.node == nullptr || host.incarnation != incarnation) return;
  if (host.actor->service() != nullptr) return StepService(host, {ServiceInput::kStart}, [&] { StartApplication(host); });
  StartApplication(host);
  GrantWishes(host);
}

void World::StartApplication(Host& host) {
  ApplicationAt(host).Started();
  StartLoops(host);
}

// Whether its machine may go down: if the cell syncs late, that may take away what this replica has confirmed. Where replicas are lost in
// other ways, too, or let another one leave before they have noticed it, the rest could be no majority.
bool World::MayLoseMachine(const Host& host) const {
  if (!IsReplica(host.id) || host.disk_faults.disk_lost || plan_.knobs().durability() == v1::Knobs::ALWAYS) return true;
  if (plan_.full_strength()) return true;
  const bool others_go =
      std::any_of(plan_.operation().begin(), plan_.operation().end(),
                  [](const v1::Operation& operation) { return operation.kind() == v1::Operation::CHANGE_MEMBERS; }) ||
      std::any_of(plan_.fault().begin(), plan_.fault().end(), [](const v1::Fault& fault) {
        return fault.kind() == v1::Fault::STOP_REPLICA || fault.kind() == v1::Fault::BIT_FLIP || fault.kind() == v1::Fault::LOSE_DISK;
      });
  return !others_go && (can_spare_ == nullptr || can_spare_(host.id));
}

// The next start will find that what it has confirmed may be lost.
bool World::HasLostPromise(const Host& host) const {
  const std::vector<FileInfo> files = IsReplica(host.id) ? host.disk.List() : std::vector<FileInfo>();
  return std::any_of(files.begin(), files.end(), [](const FileInfo& file) { return file.id.kind == FileKind::kUnsynced; });
}

void World::Crash(Host& host, bool machine, Duration down_for) {
  if (machine && !MayLoseMachine(host)) {
    machine = false;
    if (!host.stopped && !host.disk_faults.loses_disk) {
      Notify(&Observer::Weakened, "CRASH_MACHINE crashed only the process of " + host.name + ", whose log the cell cannot spare");
    }
  }
  const Time until = down_for == kNever ? kNever : now_ + std::max<Duration>(1, down_for);
  if (host.node != nullptr || machine) {
    const uint32_t crash = ++host.crashes;
    DropOutputs(host, machine);
    CutBatches(host);
    if (machine && !IsStranger(host.id)) {
      const uint32_t block = std::max<uint32_t>(kSectorBytes, plan_.disk().block_bytes());
      const uint32_t torn_ppm = IsReplica(host.id) ? plan_.disk().torn_ppm() : plan_.disk().service_torn_ppm();
      const CrashDamage damage = host.disk.CrashMachine({plan_.seed(), host.id, crash, plan_.disk().lost_ppm(), torn_ppm, block});
      if (damage.lost || damage.torn) Notify(&Observer::WritesDamaged, host.id, damage.lost, damage.torn);
    }
    if (machine) {
      host.machine_up = false;
      ++host.machine_starts;
    }
    DropConnections(host, machine);
    for (const Held& held : host.held) {
      Notify(&Observer::Fared, held.message, MessageFate::kSenderCrashed);
      frames_.Release(held.frame);
    }
    host.held.clear();
    DropBacklog(host);
    host.paused = false;
    if (host.handshake.listening) frames_.Release(host.handshake.hello);
    host.handshake.listening = false;
    host.resolver.reset();
    host.between_effects = {};
    host.node = nullptr;
    if (host.actor != nullptr) host.actor->Stopped();
    Notify(&Observer::Crashed, host.id, machine);
    if (machine && !host.disk_faults.disk_lost && HasLostPromise(host)) {
      host.disk_faults.disk_lost = true;
      Notify(&Observer::DiskLost, host.id);
    }
  }
  ScheduleBoot(host, until);
}

void World::Pause(Host& host, Duration length) {
  if (host.node == nullptr) return;
  host.paused = true;
  host.paused_until = std::max(host.paused_until, length == kNever ? kNever : now_ + length);
  if (host.paused_until == kNever) return;
  Schedule(host.paused_until, {.kind = Happening::kResume, .process = host.id, .incarnation = host.incarnation});
}

void World::Resume(Host& host) {
  host.paused = false;
  DispatchTogether(std::exchange(host.backlog, {}));
}

bool World::Defers(Host& host, const Happening& what) {
  if (host.cpu.stall > 0 && !host.paused) AwaitSlice(host);
  if (!host.paused) return host.cpu.takes_time() && what.kind != Happening::kTurn && Enqueue(host, what);
  TakeEffect(v1::Fault::PAUSE, {host.id});
  host.backlog.push_back(what);
  return true;
}

// What queued up happens now, in order. Messages of one connection that lie behind each other are read together.
void World::DispatchTogether(const std::vector<Happening>& inputs) {
  for (size_t i = 0; i < inputs.size(); ++i) {
    const Happening& what = inputs[i];
    const Happening next = i + 1 < inputs.size() ? inputs[i + 1] : Happening();
    followed_ = what.kind == Happening::kFrame && next.kind == what.kind && next.a == what.a && next.small == what.small;
    followed_ = followed_ || AreCallsOfOne(what, next);
    Dispatch(what);
  }
  followed_ = false;
}

bool World::WithinBudget() {
  ++events_;
  if (now_ - pace_.second >= kSecond) {
    pace_.second = now_ - now_ % kSecond;
    pace_.in_second = 0;
  }
  ++pace_.in_instant;
  ++pace_.in_second;
  if (pace_.in_instant <= kStepsPerInstantMax && pace_.in_second <= kStepsPerSecondMax) return true;
  const bool instant = pace_.in_instant > kStepsPerInstantMax;
  const std::string limit = instant ? std::to_string(kStepsPerInstantMax) + " steps without time advancing"
                                    : std::to_string(kStepsPerSecondMax) + " steps within one second";
  if (observer_ != nullptr) observer_->Report("resource.bounded", now_, "more than " + limit);
  return false;
}

void World::Step(Host& host, const Input& input, uint64_t input_hash) {
  if (!WithinBudget()) return;
  for (Observer* observer : observers_) observer->Stepping(host.id, *host.node, input);
  Fold(static_cast<uint64_t>(now_));
  Fold(uint64_t{host.id} << 8 | input.index());
  Fold(input_hash);
  Spend(host, plan_.cpu().step_ns(), host.cpu.slow);
  if (host.cpu.slow > 0) TakeEffect(v1::Fault::SLOW_CPU, {host.id});
  effects_.Clear();
  const Time now = host.clock.ToLocal(now_);
  followed_ ? host.node->StepFollowed(now, input, effects_) : host.node->Step(now, input, effects_);
  probes_.Merge(effects_.probes());
  Notify(&Observer::Stepped, host.id, *host.node, input, effects_);
  if (host.actor != nullptr && processes_with_strangers() > processes_) NoteService(host, input);
  if (host.actor != nullptr) ApplicationAt(host).Stepped();
  FireTriggers(host, &effects_, effects_.probes());
  host.between_effects.armed ? CrashBetweenEffects(host) : CarryOut(host, effects_.ops().size());
  Notify(&Observer::CarriedOut, host.id);
  StepCallbacks(host);
}

void World::CrashBetweenEffects(Host& host) {
  const CrashOrder order = host.between_effects;
  const size_t carried_out = DrawCutOfEffects(host, effects_.ops().size());
  CarryOut(host, carried_out);
  if (host.actor != nullptr) host.between_effects = {};  // The same order must not cut the step of the callbacks too.
  StepCallbacks(host);
  CrashAsOrdered(host, order);
}

size_t World::DrawCutOfEffects(const Host& host, size_t effects) {
  TakeEffect(host.between_effects.fault);
  const uint64_t draw = Draw(plan_.seed(), Stream::kCrashCut, host.id, uint64_t{host.crashes} << 8);
  const size_t carried_out = Below(draw, effects + 1);
  Notify(&Observer::EffectsCut, host.id, carried_out);
  return carried_out;
}

void World::CrashAsOrdered(Host& host, const CrashOrder& order) {
  ReleaseOutputs(host, kNever);
  for (const ProcessId sibling : SiblingsOf(host.id)) Crash(*hosts_[sibling], order.machine, order.down_for);
}

std::vector<ProcessId> World::SiblingsOf(ProcessId process) const {
  const uint32_t per_process = plan_.sessions_per_process();
  if (per_process <= 1 || IsReplica(process) || IsStranger(process)) return {process};
  const ProcessId first = process - (process - replicas_) % per_process;
  std::vector<ProcessId> siblings;
  for (ProcessId id = first; id < std::min(first + per_process, processes_); ++id) siblings.push_back(id);
  return siblings;
}

// --------------------------------------------------------------------------------------------------------------------- inputs

void World::OnTimer(Host& host, const Happening& what) {
  Timer& timer = host.timers[what.small];
  if (timer.queued == kNever || timer.queued > now_) return;
  const Time due = std::min(std::exchange(timer.queued, kNever), host.cpu.queue.clients_since());
  const Duration late = due == now_ ? 0 : host.clock.ToLocal(now_) - host.clock.ToLocal(due);
  if (timer.deadline <= now_) {
    timer.local = timer.deadline = kNever;
    return Step(host, TimerFired{static_cast<TimerId>(what.small), late}, what.small);
  }
  timer.queued = timer.deadline;
  if (timer.deadline != kNever) Schedule(timer.deadline, what);
  if (late >= TimerFired::kLateMin && host.cpu.in_turn) Step(host, TimerFired{TimerId::kContinue, late}, 0);
}

// What the driver of a real node does, with simulated clocks.
void World::OnClockLook(Host& host) {
  if (host.node == nullptr) return;
  const Time local = host.clock.ToLocal(now_);
  const bool goes = host.clock.drift_ppm > -kMillion;
  const Time next = goes ? host.clock.ToReal(local + RateWatch::kLook) : now_ + RateWatch::kLook;
  Schedule(next, {.kind = Happening::kClockLook, .process = host.id, .incarnation = host.incarnation});
  const bool trusted = host.rate.watch.Add(local, now_, /*error=*/1, RhoOf(plan_) / 2);  // a clock shows whole nanoseconds
  if (trusted == std::exchange(host.rate.clock_trusted, trusted)) return;
  Step(host, ClockRate{trusted}, trusted);
}

void World::OnCall(Host& host, uint32_t slot) {
  const Application::PendingCall& call = host.actor->Issue(slot);
  const Call made{call.id, &call.command, call.wait};
  Notify(&Observer::Called, host.id, made, call.path);
  const uint64_t asked = FoldHash(call.id.value(), HashOf(call.command, &scratch_));
  Step(host, made, call.wait ? asked : ~asked);
}

void World::GrantWishes(Host& host) {
  for (const Application::Wish& wish : host.actor->wishes()) {
    if (wish.kind == Application::Wish::kRequest) {
      SendToResource(host, host.actor->requests()[wish.id]);
      continue;
    }
    if (wish.kind == Application::Wish::kRepeat) {
      OnRoundEnded(host, wish.id);
      continue;
    }
    if (wish.kind == Application::Wish::kOrdered) {
      Notify(&Observer::Ordered, host.id, host.actor->orders()[wish.id]);
      continue;
    }
    const auto other = wish.kind == Application::Wish::kBackup ? Happening::kBackup : Happening::kWake;
    const auto kind = wish.kind == Application::Wish::kCall ? Happening::kCall : other;
    Schedule(now_ + wish.after, {.kind = kind, .process = host.id, .incarnation = host.incarnation, .a = wish.id});
  }
  host.actor->wishes().clear();
}

Application& World::ApplicationAt(Host& host) {
  host.actor->SetClock(host.clock.ToLocal(now_));
  return *host.actor;
}

// Most requests take as long as any message, one in eight as long as it takes to lose a lock.
void World::SendToResource(Host& host, const ResourceRequest& request) {
  const uint64_t number = requests_.size();
  requests_.push_back(request);
  const uint64_t draw = Draw(plan_.seed(), Stream::kResource, host.id, FoldHash(request.token.value(), request.ordinal));
  const Duration late = draw % 8 == 0 ? kResourceLateMax : 0;
  const Duration delay = Between(Scramble(draw), plan_.network().delay_min_ns(), plan_.network().delay_max_ns() + late);
  Schedule(now_ + delay, {.kind = Happening::kRequest, .process = host.id, .a = static_cast<uint32_t>(number)});
}

// The resource judges by the token; and the next client asks the cell, as a server with a session would.
void World::OnRequest(const Happening& what) {
  const ResourceRequest& request = requests_[what.a];
  const bool accepted = plan_.no_fencing() || resource_.Accept(request);
  if (!accepted) {
    Probes fenced_off;
    fenced_off.Reach(PROBE(kFencedOff));
    probes_.Merge(fenced_off);
    FireTriggers(*hosts_[what.process], nullptr, fenced_off);
  }
  Fold(uint64_t{what.a} << 1 | (accepted ? 1 : 0));
  Notify(&Observer::Requested, request, accepted);
  Host& checker = *hosts_[what.process + 1 < processes_ ? what.process + 1 : replicas_];
  if (checker.node == nullptr) return;
  checker.actor->Check(request.sequencer, what.a % 2 == 0 ? v1::FREE : v1::EXCLUSIVE);
  GrantWishes(checker);
}

}  // namespace bramah::sim
