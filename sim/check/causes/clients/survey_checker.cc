#include "sim/check/causes/clients/survey_checker.h"

#include <set>
#include <variant>

namespace bramah::sim {

void SurveyChecker::AfterStep(const ProcessStep& step) {
  if (const auto* const up = std::get_if<ConnUp>(&step.input)) RecordHandshake(step, *up);
  RecordDials(step);
  step.ForEachSent<v1::CreateSession>([&](ConnId conn, const v1::CreateSession&) {
    if (conn != session_conn_ || survey_.empty()) return;
    CheckOneCell(step);
    survey_.clear();
  });
}

// The library makes the dials of a survey in one step, and does not number them.
void SurveyChecker::RecordDials(const ProcessStep& step) {
  bool survey_began = false;
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op != Effects::Op::kConnect) continue;
    const Effects::ConnectOp& dial = step.effects.connect(ref);
    if (dial.conn.value() > kLibraryConnMax) continue;
    if (dial.hello.connection_number() != 0) {
      session_conn_ = dial.conn;
      session_dial_ = {dial.endpoint};
      continue;
    }
    if (!survey_began) survey_.clear();
    survey_began = true;
    survey_[dial.conn] = {dial.endpoint};
    survey_ends_ = step.local + settings_->stall / 8;
  }
}

void SurveyChecker::RecordHandshake(const ProcessStep& step, const ConnUp& up) {
  // The client may take a dial of its survey for the session.
  if (up.conn == step.client->stream && survey_.contains(up.conn)) {
    session_conn_ = up.conn;
    session_dial_ = survey_.at(up.conn);
  }
  if (up.conn == session_conn_) {
    session_dial_.cell_id = up.peer->cell_id();
    // This handshake replaces what the survey has heard from the same endpoint.
    std::erase_if(survey_, [this](const auto& entry) { return entry.second.endpoint == session_dial_.endpoint; });
  } else if (survey_.contains(up.conn) && step.local < survey_ends_) {
    survey_.at(up.conn).cell_id = up.peer->cell_id();
  }
}

void SurveyChecker::CheckOneCell(const ProcessStep& step) const {
  if (!step.client->record->name().empty()) {
    step.NotJudged("cause.refusal", "a client that has a record of its cell ignores the other cells of its list");
    return;
  }
  const bool runs_proxy = step.number <= settings_->proxies;
  if (runs_proxy) {
    step.NotJudged("cause.refusal", "the survey may be that of the client's proxy");
    return;
  }
  std::set<uint64_t> cell_ids = {session_dial_.cell_id};
  for (const auto& [conn, dial] : survey_) cell_ids.insert(dial.cell_id);
  cell_ids.erase(0);  // Zero stands for an unknown cell.
  step.Judged("cause.refusal");
  if (cell_ids.size() > 1) step.Report("cause.refusal", "asks for a session, although its endpoints belong to several cells");
}

}  // namespace bramah::sim
