#include "sim/diff/recent_steps.h"

#include "absl/strings/str_cat.h"
#include "core/base/hash.h"
#include "sim/diff/key_order.h"
#include "sim/trace/part_text.h"

namespace bramah::sim {
namespace {

// Returns what follows `label` in `hello` up to a space or a quote, or "" if there is no such label.
std::string WordOfHello(const std::string& hello, std::string_view label) {
  const size_t at = hello.find(label);
  if (at == std::string::npos) return "";
  const std::string rest = hello.substr(at + label.size());
  return rest.substr(0, rest.find_first_of(" \""));
}

// Returns the name of the process that has sent the handshake `hello`. A simulated client's principal is its name.
std::string ProcessOfHello(const std::string& hello) {
  const std::string member = WordOfHello(hello, " member: ");
  return member.empty() ? WordOfHello(hello, " principal: \"") : "r" + member;
}

}  // namespace

TracedStep TracedStepOf(uint64_t number, const nlohmann::ordered_json& step) {
  // The fields of the input stand beside those of the step itself.
  nlohmann::ordered_json input = step;
  for (const char* other : {"at_ns", "process", "effects", "step", "last"}) input.erase(other);
  TracedStep traced{number, step["at_ns"].get<Time>(), TraceField(step, "process"), PartText(InWrittenKeyOrder(input)), {}};
  for (const nlohmann::ordered_json& effect : step["effects"]) traced.effects.push_back(PartText(InWrittenKeyOrder(effect)));
  return traced;
}

RecentSteps::Link RecentSteps::LinkOf(const std::string& process, const nlohmann::ordered_json& part) const {
  const auto field = [&part](const char* name) { return TraceField(part, name); };
  const auto key = [](const auto&... words) { return Hash64(absl::StrCat(words...)); };
  const std::string kind = field(part.contains("effect") ? "effect" : "input");
  if (kind == "arm" || kind == "timer") return {.key = key(process, " timer ", field("name"))};
  if (kind == "disk" || kind == "disk_failed") return {.key = key(process, " disk ", field("lane"), field("ticket"))};
  if (kind == "service") {
    const std::string peer = field("to") + field("from");
    return peer.empty() ? Link() : Link{.key = key("service ", field("text")), .peer = peer, .is_message = true};
  }
  const std::string conn = field("conn");
  const auto peers = peers_.find(process);
  const bool is_up = peers != peers_.end() && peers->second.contains(conn);
  if (kind == "send" || kind == "deliver") {
    return {.key = key(field("message"), " ", field("body")), .peer = is_up ? peers->second.at(conn) : "", .is_message = true};
  }
  const bool dial_failed = kind == "down" && !is_up;
  if (kind == "connect" || kind == "up" || dial_failed) return {.key = key(process, " dials ", conn)};
  return {};
}

void RecentSteps::Add(const TraceReader& trace) {
  const nlohmann::ordered_json& step = trace.step();
  const std::string process = TraceField(step, "process");
  const std::string input = TraceField(step, "input");
  Kept& kept = kept_.emplace_back(Kept{trace.line(), process, LinkOf(process, step), {}});
  std::map<std::string, std::string>& peers = peers_[process];
  if (input == "boot") peers.clear();
  if (input == "up") peers[TraceField(step, "conn")] = ProcessOfHello(TraceField(step, "hello"));
  if (input == "down") peers.erase(TraceField(step, "conn"));
  for (const nlohmann::ordered_json& effect : step["effects"]) {
    kept.effects.push_back(LinkOf(process, effect));
    if (TraceField(effect, "effect") == "close") peers.erase(TraceField(effect, "conn"));
  }
  bytes_ += kept.line.size();
  while (bytes_ > bytes_max_) {
    bytes_ -= kept_.front().line.size();
    kept_.pop_front();
    ++forgotten_;
  }
}

// The handshake of a proxy or an impostor names another process, so peers only rank the candidates and exclude none. The latest
// candidate of the highest rank wins.
std::optional<RecentSteps::Match> RecentSteps::FindCause(const std::string& process, const Link& input, size_t steps) const {
  std::optional<Match> best;
  for (size_t step = 0; step < steps; ++step) {
    const Kept& kept = kept_[step];
    for (size_t effect = 0; effect < kept.effects.size(); ++effect) {
      const Link& link = kept.effects[effect];
      if (link.key != input.key) continue;
      const int rank = (link.peer == process ? 1 : 0) + (input.peer == kept.process ? 1 : 0);
      if (best.has_value() && rank < best->rank) continue;
      // Equal messages of one step leave no doubt about the step.
      const bool has_rival = best.has_value() && rank == best->rank && (best->step != step || !best->certain);
      best = Match{.step = step, .effect = effect, .rank = rank, .certain = !input.is_message || !has_rival};
    }
  }
  return best;
}

std::vector<StepCause> RecentSteps::CausesOf(const nlohmann::ordered_json& step, size_t levels) const {
  std::vector<StepCause> causes;
  std::string process = TraceField(step, "process");
  Link input = LinkOf(process, step);
  size_t earlier_steps = kept_.size();
  while (input.key != 0 && causes.size() < levels) {
    const std::optional<Match> match = FindCause(process, input, earlier_steps);
    if (!match.has_value()) break;
    const Kept& cause = kept_[match->step];
    const uint64_t number = forgotten_ + match->step + 1;
    causes.push_back({TracedStepOf(number, nlohmann::ordered_json::parse(cause.line)), match->effect, match->certain});
    process = cause.process;
    input = cause.input;
    earlier_steps = match->step;
  }
  return causes;
}

}  // namespace bramah::sim
