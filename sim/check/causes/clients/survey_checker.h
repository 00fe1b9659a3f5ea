// SurveyChecker checks cause.refusal for a client whose list of endpoints mixes two cells. Before a client makes a session, it
// dials its endpoints and reads their handshakes; that is the survey of core/client/session/survey.h. The client must not ask
// for a session if those handshakes name more than one cell.
//
// The shortest run that breaks the promise: r1 names the cell 7, r2 names the cell 8, and the client sends CreateSession to r1.
//
// A CreateSession is not judged if the client has a record of its cell, because it then ignores other cells. Nor is it judged if
// the process also runs a proxy, whose survey looks the same. The checker ignores a handshake that arrives after the survey's
// time is up or that names no cell, and a CreateSession that follows no survey.
#ifndef BRAMAH_SIM_CHECK_CAUSES_CLIENTS_SURVEY_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_CLIENTS_SURVEY_CHECKER_H_

#include <cstdint>
#include <map>
#include <string>

#include "sim/check/causes/cause_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a client needs a new checker.
class SurveyChecker {
 public:
  // `settings` must outlive the checker.
  explicit SurveyChecker(const CauseSettings* settings) : settings_(settings) {}

  // Checks one step of the client.
  void AfterStep(const ProcessStep& step);

 private:
  // The other programs in a client's process, such as backups and ZooKeeper clients, use connection ids above this one.
  static constexpr uint64_t kLibraryConnMax = uint64_t{1} << 40;

  struct Dial {
    std::string endpoint;
    uint64_t cell_id = 0;  // The id in the server's handshake. Zero before the handshake, or if the server does not know it.
  };

  void RecordDials(const ProcessStep& step);
  void RecordHandshake(const ProcessStep& step, const ConnUp& up);
  // Checks that the survey and the session's connection have met only one cell.
  void CheckOneCell(const ProcessStep& step) const;

  const CauseSettings* settings_;
  std::map<ConnId, Dial> survey_;  // The dials of the latest survey. Empty after the client has asked for a session.
  Time survey_ends_ = 0;           // The local time from which the client no longer waits for the survey's handshakes.
  ConnId session_conn_;            // The connection that the session will use.
  Dial session_dial_;              // The dial of `session_conn_`.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_CLIENTS_SURVEY_CHECKER_H_
