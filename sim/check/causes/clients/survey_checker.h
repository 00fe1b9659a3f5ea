// cause.refusal: a new client asks for no session if the endpoints that it has just greeted belong to two cells.
#ifndef BRAMAH_SIM_CHECK_CAUSES_CLIENTS_SURVEY_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_CLIENTS_SURVEY_CHECKER_H_

#include <cstdint>
#include <map>
#include <string>

#include "sim/check/causes/cause_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a client needs a new one.
class SurveyChecker {
 public:
  // `settings` outlives it.
  explicit SurveyChecker(const CauseSettings* settings) : settings_(settings) {}

  void AfterStep(const ProcessStep& step);

 private:
  struct Dial {
    std::string endpoint;
    uint64_t cell_id = 0;  // The server there has greeted with this one.
  };

  void Greeted(const ProcessStep& step, const ConnUp& up);
  void Check(const ProcessStep& step) const;

  const CauseSettings* settings_;
  std::map<ConnId, Dial> survey_;  // These are the dials of the latest survey, until a session is asked for.
  Time survey_ends_ = 0;
  ConnId conn_;  // The session will use this connection.
  Dial own_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_CLIENTS_SURVEY_CHECKER_H_
