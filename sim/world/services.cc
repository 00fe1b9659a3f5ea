// The processes of a user's service: their steps, marks, messages and disks, and what waits for them during a pause.
#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "sim/plan/marks.h"
#include "sim/plan/streams.h"
#include "sim/world/world.h"

namespace bramah::sim {
namespace {

constexpr Lane kServiceLane = Lane::kLog;
// How long a supervisor takes to restart a process whose disk has failed.
constexpr Duration kServiceRestart = 100 * kMillisecond;

}  // namespace

void World::AttachService(Host& host) {
  const Disk* const disk = &host.disk;
  host.actor->service()->SetFiles(
      {[disk] { return disk->List(); }, [disk](FileId file) { return disk->View(file).value_or(""); }});
}

// ---------------------------------------------------------------------------------------------------------------------- steps

void World::StepService(Host& host, ServiceInput input, absl::FunctionRef<void()> handle, std::string_view first_mark) {
  if (!WithinBudget()) return;
  for (Observer* observer : observers_) observer->ServiceStepping(host.id, input);
  host.actor->SetClock(host.clock.ToLocal(now_));
  handle();
  const ServiceStep step{std::move(input), host.actor->service()->TakeEffects()};
  Notify(&Observer::ServiceStepped, host.id, step);
  if (plan_.service_steps()) FireTriggers(host, Triggers::ServiceSign{.step = true});
  if (plan_.service_steps() && host.between_effects.armed) {
    const CrashOrder order = host.between_effects;
    CarryOutService(host, step, DrawCutOfEffects(host, step.effects.size()), first_mark);
    CrashAsOrdered(host, order);
  } else {
    CarryOutService(host, step, step.effects.size(), first_mark);
  }
  Notify(&Observer::CarriedOut, host.id);
}

// The handler has run to its end, so what it has told or reported stands even if a crash cuts off its other effects.
void World::CarryOutService(Host& host, const ServiceStep& step, size_t count, std::string_view first_mark) {
  const auto pass = [&](std::string_view mark, size_t carried_out) {
    if (host.node == nullptr || mark.empty()) return;
    Notify(&Observer::Marked, host.id, mark);
    FireTriggers(host, Triggers::ServiceSign{.mark = mark});
    if (host.node == nullptr && carried_out < step.effects.size()) Notify(&Observer::EffectsCut, host.id, carried_out);
  };
  pass(first_mark, 0);
  for (size_t i = 0; i < step.effects.size(); ++i) {
    const ServiceEffect& effect = step.effects[i];
    if (effect.kind == ServiceEffect::kTell) Notify(&Observer::ServiceDid, host.id, effect.text);
    if (effect.kind == ServiceEffect::kBroken && observer_ != nullptr) observer_->Report("service.promise", now_, effect.text);
    if (i >= count || host.node == nullptr) continue;
    if (effect.kind == ServiceEffect::kSend) {
      Send(host, effect);
      pass(kSentMark, i + 1);
    }
    if (effect.kind == ServiceEffect::kMark) pass(effect.text, i + 1);
  }
  if (host.node == nullptr || count < step.effects.size()) return;
  GrantWishes(host);
  if (BeginServiceBatch(host)) pass(kWritingMark, count);
}

void World::OnWake(Host& host, uint32_t tag) {
  Application& application = ApplicationAt(host);
  std::optional<ServiceInput> input = application.service() == nullptr ? std::nullopt : application.service()->InputOfWake(tag);
  if (input.has_value()) return StepService(host, *std::move(input), [&] { application.Woken(tag); });
  application.Woken(tag);
  GrantWishes(host);
}

void World::StepCallbacks(Host& host) {
  const Service* const service = host.actor == nullptr ? nullptr : host.actor->service();
  if (service != nullptr && host.node != nullptr && service->HasEffects()) StepService(host, {ServiceInput::kCallback}, [] {});
}

// Each source keeps its order: a peer, the users' requests, the timers, the disk, and the client with its connections.
void World::ShuffleBacklog(Host& host) {
  enum Source : uint64_t { kClient, kRequests, kTimers, kDisk, kPeers };
  const auto source_of = [&](const Happening& what) -> uint64_t {
    if (what.kind == Happening::kWake) return host.actor->service()->IsRequest(what.a) ? kRequests : kTimers;
    if (what.kind == Happening::kDiskReady) return kDisk;
    return what.kind == Happening::kMessage ? kPeers + messages_[what.a].from : kClient;
  };
  const auto rank = [&](const Happening& what) {
    return Draw(plan_.seed(), Stream::kBacklog, uint64_t{host.load.shuffled_backlogs} << 32 | host.id, source_of(what));
  };
  std::stable_sort(host.backlog.begin(), host.backlog.end(), [&](const auto& a, const auto& b) { return rank(a) < rank(b); });
  ++host.load.shuffled_backlogs;
}

// ------------------------------------------------------------------------------------------------------------------- messages

// As the network treats any message, but there is no connection that breaks.
void World::Send(Host& from, const ServiceEffect& message) {
  if (message.to > plan_.clients()) {
    return Notify(&Observer::ServiceDid, from.id, absl::StrCat("cannot send to process ", message.to, ": there is none"));
  }
  const ProcessId to = replicas_ + message.to - 1;
  const MessageId id = messages_sent_++;
  Notify(&Observer::ServiceSent, id, from.id, to, message.text);
  Notify(&Observer::Fared, id, MessageFate::kLeft);
  const uint64_t hash = FoldHash(message.to, Hash64(message.text));
  const Fate fate = links_.Next(from.id, to, hash);
  Fold(hash);
  if (fate.held) TakeEffect(v1::Fault::HOLD, {from.id, to});
  if (MeetsCut(from.id, to)) return Notify(&Observer::Fared, id, MessageFate::kCut);
  if (fate.lost || fate.breaks) return Notify(&Observer::Fared, id, MessageFate::kLost);
  const auto arrive = [&](Duration delay) {
    const auto letter = static_cast<uint32_t>(messages_.size());
    Schedule(now_ + delay, {.kind = Happening::kMessage, .process = to, .a = letter, .message = id});
  };
  arrive(fate.delay);
  if (fate.duplicate) arrive(fate.second_delay);
  messages_.push_back({from.number, message.text});
}

void World::OnServiceMessage(Host& host, const Happening& what) {
  Notify(&Observer::Fared, what.message, MessageFate::kDelivered);
  const Letter& letter = messages_[what.a];
  const auto hear = [&] { host.actor->Heard(letter.from, letter.text); };
  StepService(host, {ServiceInput::kMessage, letter.from, letter.text}, hear, kHeardMark);
}

// ----------------------------------------------------------------------------------------------------------------------- disks

bool World::BeginServiceBatch(Host& host) {
  std::optional<std::vector<FileOp>> ops = host.actor->service()->BeginBatch();
  if (!ops.has_value()) return false;
  Batch& batch = host.lanes[static_cast<size_t>(kServiceLane)];
  batch = Batch();
  batch.busy = true;
  batch.ops = *std::move(ops);
  for (const FileOp& op : batch.ops) {
    Fold(FoldHash(op.file.seq ^ op.kind, op.to.seq));
    Fold(FoldHash(op.offset ^ op.length, Hash64(op.bytes.view())));
  }
  BeginBatch(host, kServiceLane);
  return true;
}

void World::OnServiceBatchEnded(Host& host) {
  Service& service = *host.actor->service();
  const Batch batch = std::exchange(host.lanes[static_cast<size_t>(kServiceLane)], Batch());
  if (!batch.failed) {
    const auto add_text = [&service](std::string* out, const FileOp& op) { out->append(service.TextOf(op)); };
    const auto is_sync = [](const FileOp& op) { return op.kind == FileOp::kSyncData || op.kind == FileOp::kSyncDir; };
    const char* const mark = std::any_of(batch.ops.begin(), batch.ops.end(), is_sync) ? kSyncedMark : "";
    const auto succeed = [&] { service.EndBatch(std::nullopt, ""); };
    return StepService(host, {ServiceInput::kDisk, 0, absl::StrJoin(batch.ops, ", ", add_text)}, succeed, mark);
  }
  const std::string what = service.TextOf(batch.ops[batch.failed_op]);
  StepService(host, {ServiceInput::kDisk, 0, "fails to " + what}, [&] { service.EndBatch(batch.error, what); });
  if (host.node == nullptr) return;
  Notify(&Observer::Noted, host.name + " is restarted, because its disk has failed");
  Crash(host, /*machine=*/false, kServiceRestart);
}

}  // namespace bramah::sim
