#include "sim/check/causes/clients/survey_checker.h"

#include <set>
#include <utility>
#include <variant>

namespace bramah::sim {
namespace {

// The other programs on a client's machine, such as backups and ZooKeeper clients, number their connections from above this.
constexpr uint64_t kLibraryConnMax = uint64_t{1} << 40;

}  // namespace

void SurveyChecker::AfterStep(const ProcessStep& step) {
  if (const auto* const up = std::get_if<ConnUp>(&step.input)) Greeted(step, *up);
  bool begins = true;
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op != Effects::Op::kConnect) continue;
    const Effects::ConnectOp& dial = step.effects.connect(ref);
    if (dial.conn.value() > kLibraryConnMax) continue;
    if (dial.hello.connection_number() != 0) {
      conn_ = dial.conn;
      own_ = {dial.endpoint};
      continue;
    }
    if (std::exchange(begins, false)) survey_.clear();
    survey_[dial.conn] = {dial.endpoint};
    survey_ends_ = step.local + settings_->stall / 8;
  }
  step.ForEachSent<v1::CreateSession>([&](ConnId conn, const v1::CreateSession&) {
    if (conn != conn_ || survey_.empty()) return;
    Check(step);
    survey_.clear();
  });
}

// A later greeting replaces what the survey has heard at that endpoint.
void SurveyChecker::Greeted(const ProcessStep& step, const ConnUp& up) {
  if (up.conn == conn_) {
    own_.cell_id = up.peer->cell_id();
    std::erase_if(survey_, [this](const auto& dial) { return dial.second.endpoint == own_.endpoint; });
  } else if (survey_.contains(up.conn) && step.local < survey_ends_) {
    survey_.at(up.conn).cell_id = up.peer->cell_id();
  }
}

void SurveyChecker::Check(const ProcessStep& step) const {
  if (!step.client->record->name().empty())
    return step.NotJudged("cause.refusal", "a client that has a record of its cell ignores the other cells of its list");
  if (step.number <= settings_->proxies) return step.NotJudged("cause.refusal", "the survey may be that of the client's proxy");
  std::set<uint64_t> cells = {own_.cell_id};
  for (const auto& [conn, dial] : survey_) cells.insert(dial.cell_id);
  cells.erase(0);
  step.Judged("cause.refusal");
  if (cells.size() > 1) step.Report("cause.refusal", "asks for a session, although its endpoints belong to several cells");
}

}  // namespace bramah::sim
