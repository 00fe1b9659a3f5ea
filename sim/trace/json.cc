#include <google/protobuf/text_format.h>

#include <nlohmann/json.hpp>
#include <string>

#include "absl/strings/str_cat.h"
#include "core/base/hash.h"
#include "sim/plan/plan.h"
#include "sim/trace/part_text.h"
#include "sim/trace/trace.h"

namespace bramah::sim {
namespace {

using Json = nlohmann::ordered_json;

std::string Text(const google::protobuf::Message& message) {
  google::protobuf::TextFormat::Printer printer;
  printer.SetSingleLineMode(true);
  std::string text;
  printer.PrintToString(message, &text);
  return text;
}

std::string LaneName(Lane lane) { return lane == Lane::kLog ? "log" : "bulk"; }

struct InputJson {
  Json operator()(const Boot& boot) const { return {{"input", "boot"}, {"files", boot.files.size()}}; }
  Json operator()(const ConnUp& up) const { return {{"input", "up"}, {"conn", up.conn.value()}, {"hello", Text(*up.peer)}}; }
  Json operator()(const ConnDown& down) const {
    return {{"input", "down"}, {"conn", down.conn.value()}, {"why", static_cast<int>(down.why)}};
  }
  Json operator()(const DiskRoom& room) const { return {{"input", "disk_room"}, {"bytes", room.bytes}}; }
  Json operator()(const Deliver& deliver) const {
    return {{"input", "deliver"},
            {"conn", deliver.conn.value()},
            {"message", std::string(KindName(deliver.message.kind))},
            {"body", Text(*deliver.message.body)}};
  }
  Json operator()(const TimerFired& fired) const {
    return {{"input", "timer"}, {"timer", static_cast<int>(fired.timer)}, {"name", TimerName(fired.timer)}};
  }
  Json operator()(const DiskDone& done) const {
    return {{"input", "disk"}, {"lane", LaneName(done.lane)}, {"ticket", done.ticket}};
  }
  Json operator()(const DiskFailed& failed) const {
    return {{"input", "disk_failed"},
            {"lane", LaneName(failed.lane)},
            {"ticket", failed.ticket},
            {"op", failed.op},
            {"error", static_cast<int>(failed.error)}};
  }
  Json operator()(const Call& call) const {
    Json json = {{"input", "call"}, {"call", call.call.value()}, {"command", Text(*call.command)}};
    if (!call.wait) json["wait"] = false;
    return json;
  }
  Json operator()(const ClockRate& rate) const { return {{"input", "clock"}, {"trusted", rate.trusted}}; }
  Json operator()(const TransferLeadership&) const { return {{"input", "transfer"}}; }
};

std::string OperationText(const FileOp& op) {
  static constexpr const char* kNames[] = {"create", "zero-fill", "write", "sync", "rename", "sync-dir", "unlink", "read"};
  std::string text = kNames[op.kind];
  if (op.kind != FileOp::kSyncDir) absl::StrAppend(&text, " ", FileName(op.file));
  if (op.kind == FileOp::kRename) absl::StrAppend(&text, " to ", FileName(op.to));
  if (op.kind == FileOp::kWrite) absl::StrAppend(&text, " ", op.offset, "+", op.bytes.size());
  if (op.kind == FileOp::kRead || op.kind == FileOp::kZeroFill) absl::StrAppend(&text, " ", op.offset, "+", op.length);
  return text;
}

Json EffectJson(const Effects& effects, Effects::Ref ref) {
  switch (ref.op) {
    case Effects::Op::kSend: {
      const Effects::SendOp& op = effects.send(ref);
      Json json = {
          {"effect", "send"}, {"conn", op.to.value()}, {"message", std::string(KindName(op.kind))}, {"body", Text(*op.body)}};
      if (op.after.log != 0) json["after_log"] = op.after.log;
      if (op.after.bulk != 0) json["after_bulk"] = op.after.bulk;
      return json;
    }
    case Effects::Op::kDisk: {
      const Effects::DiskOp& op = effects.disk(ref);
      Json ops = Json::array();
      for (const FileOp& file_op : effects.file_ops(op)) ops.push_back(OperationText(file_op));
      return {{"effect", "disk"}, {"lane", LaneName(op.lane)}, {"ticket", op.ticket}, {"ops", ops}};
    }
    case Effects::Op::kArm:
      return {{"effect", "arm"},
              {"timer", static_cast<int>(effects.timer(ref).timer)},
              {"name", TimerName(effects.timer(ref).timer)},
              {"at_local_ns", effects.timer(ref).at}};
    case Effects::Op::kCancel:
      return {{"effect", "cancel"},
              {"timer", static_cast<int>(effects.timer(ref).timer)},
              {"name", TimerName(effects.timer(ref).timer)}};
    case Effects::Op::kReply:
      return {{"effect", "reply"}, {"call", effects.reply(ref).call.value()}, {"outcome", Text(*effects.reply(ref).outcome)}};
    case Effects::Op::kConnect:
      return {{"effect", "connect"}, {"conn", effects.connect(ref).conn.value()}, {"endpoint", effects.connect(ref).endpoint}};
    case Effects::Op::kListen:
      return {{"effect", "listen"}};
    case Effects::Op::kClose:
      return {{"effect", "close"}, {"conn", effects.close(ref).conn.value()}, {"why", static_cast<int>(effects.close(ref).why)}};
    case Effects::Op::kEvent: {
      const CoreEvent& event = effects.event(ref);
      Json json = {{"effect", "event"}, {"event", std::string(EventName(event.kind))}};
      const auto put = [&json](const char* name, uint64_t value) {
        if (value != 0) json[name] = value;
      };
      put("term", event.term.value());
      put("index", event.index.value());
      put("epoch", event.epoch.value());
      put("session", event.session.value());
      put("seq", event.seq.value());
      put("handle", event.handle.value());
      put("generation", event.generation.value());
      put("replica", event.replica.value());
      put("instance", event.instance.value());
      put("reason", event.reason);
      if (event.mode != v1::FREE) json["mode"] = v1::LockMode_Name(event.mode);
      const bool applied = event.kind == CoreEvent::kApplied || event.kind == CoreEvent::kPartApplied;
      if (applied) json["command"] = v1::CommandKind_Name(event.command);
      if (event.kind == CoreEvent::kApplied || event.kind == CoreEvent::kPeerRefused) json["code"] = v1::Code_Name(event.code);
      if (event.time != 0) json["time_ns"] = event.time;
      return json;
    }
    case Effects::Op::kHalt:
      return {{"effect", "halt"}, {"detail", effects.halt(ref).detail}};
  }
  return {};
}

const char* ServiceInputWord(ServiceInput::Kind kind) {
  static constexpr const char* kWords[] = {"start", "message", "timer", "request", "disk", "callback"};
  return kWords[kind];
}

// A request's number is a string, because many readers of JSON would round it.
Json ServiceInputJson(const ServiceInput& input) {
  Json json = {{"input", "service"}, {"name", ServiceInputWord(input.kind)}};
  if (input.kind == ServiceInput::kMessage) json["from"] = absl::StrCat("c", input.number);
  if (input.kind == ServiceInput::kRequest) json["request"] = absl::StrCat(input.number);
  if (input.kind == ServiceInput::kMessage || input.kind == ServiceInput::kDisk) json["text"] = ServiceText(input.text);
  return json;
}

Json ServiceEffectJson(const ServiceEffect& effect) {
  static constexpr const char* kWords[] = {"send", "disk", "mark", "tell", "broken"};
  Json json = {{"effect", "service"}, {"name", kWords[effect.kind]}};
  if (effect.kind == ServiceEffect::kSend) json["to"] = absl::StrCat("c", effect.to);
  json["text"] = ServiceText(effect.text);
  return json;
}

std::string StepLine(uint64_t number, Time at, std::string_view process, const Json& input, Json effects) {
  Json json = {{"at_ns", at}, {"process", std::string(process)}};
  json.update(input);
  json["effects"] = std::move(effects);
  json["step"] = number;
  // Contents may hold any bytes; what is not UTF-8 is replaced, so that every line is valid JSON.
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

}  // namespace

const char* TimerName(TimerId timer) {
  static constexpr const char* kNames[] = {"election", "heartbeat", "sessions", "connect", "storage",
                                           "continue", "lease",     "probe",    "retry",   "admission",
                                           "zookeeper", "proxy"};
  static_assert(std::size(kNames) == kTimerCount);
  return kNames[static_cast<int>(timer)];
}

StepText DescribeStep(const Input& input, const Effects& effects) {
  StepText text{Shortened(PartText(std::visit(InputJson(), input))), {}};
  for (Effects::Ref ref : effects.ops()) text.effects.push_back(Shortened(PartText(EffectJson(effects, ref))));
  return text;
}

StepText DescribeStep(const ServiceStep& step) {
  StepText text{Shortened(PartText(ServiceInputJson(step.input))), {}};
  for (const ServiceEffect& effect : step.effects) text.effects.push_back(Shortened(PartText(ServiceEffectJson(effect))));
  return text;
}

std::string InputName(const ServiceInput& input) { return absl::StrCat("service ", ServiceInputWord(input.kind)); }

std::string InputName(const Input& input) {
  static constexpr const char* kNames[] = {"boot", "connected",   "disconnected", "writable", "",        "",
                                           "disk", "disk failed", "call",         "clock",    "transfer"};
  static_assert(std::size(kNames) == std::variant_size_v<Input>);
  if (const auto* deliver = std::get_if<Deliver>(&input)) return std::string(KindName(deliver->message.kind));
  if (const auto* fired = std::get_if<TimerFired>(&input)) return absl::StrCat(TimerName(fired->timer), " timer");
  return kNames[input.index()];
}

void TraceWriter::Begin(const v1::Plan& plan, const std::string& version) {
  const Json json = {{"format", "bramah-trace"},
                     {"version", 1},
                     {"plan_hash", absl::StrCat(absl::Hex(Hash64(FormatPlan(plan)), absl::kZeroPad16))},
                     {"seed", plan.seed()},
                     {"seed_text", std::to_string(plan.seed())},
                     {"bramah", version},
                     {"build", __VERSION__},
                     {"marks_last", true}};
  write_(json.dump());
}

void TraceWriter::Add(Time at, std::string_view process, const Input& input, const Effects& effects) {
  Json list = Json::array();
  for (Effects::Ref ref : effects.ops()) list.push_back(EffectJson(effects, ref));
  AddLine(StepLine(steps_ + 1, at, process, std::visit(InputJson(), input), std::move(list)));
}

void TraceWriter::Add(Time at, std::string_view process, const ServiceStep& step) {
  Json list = Json::array();
  for (const ServiceEffect& effect : step.effects) list.push_back(ServiceEffectJson(effect));
  AddLine(StepLine(steps_ + 1, at, process, ServiceInputJson(step.input), std::move(list)));
}

void TraceWriter::AddLine(std::string line) {
  if (steps_ > 0) write_(latest_);
  ++steps_;
  latest_ = std::move(line);
}

void TraceWriter::Finish(bool whole) {
  if (steps_ == 0) return;
  if (whole) latest_.insert(latest_.size() - 1, R"(,"last":true)");
  write_(latest_);
}

}  // namespace bramah::sim
