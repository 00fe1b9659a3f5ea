// read.stale: a read that any replica may answer shows the state after the entry that it names, and no client sees the state go
// back from one such read to the next, nor behind its own changes [A-20, INV-7].
//
//   replica  what it sends is what its own state says of that name, and the index is that of this state; that equal indexes mean
//            equal states is state.digest's affair
//   client   what it is answered is what some replica sent for that index
#ifndef BRAMAH_SIM_CHECK_DATA_STALE_CHECKER_H_
#define BRAMAH_SIM_CHECK_DATA_STALE_CHECKER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>

#include "core/api/effects.h"
#include "core/cell/cell.h"
#include "core/wire/wire.pb.h"
#include "sim/base/by_client.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

class StaleChecker {
 public:
  explicit StaleChecker(Reporter* reporter) : reporter_(reporter) {}

  // A stale Request was given to a replica; AfterStep of that step follows. The rate limit may delay its response, which is then
  // known by `conn`, unique in the world; without one, the response is in this step.
  void Arrived(const v1::Request& request, ConnId conn = ConnId()) { asked_.emplace(std::pair(conn, request.id()), request); }
  // Before a step of a replica that may answer a waiting request from this state, and then leave it.
  void BeforeStep(LogIndex applied, const cell::Cell& cell);
  // `applied` and `cell` are of the replica after the step. Costs nothing unless a request arrived.
  void AfterStep(Time at, ReplicaId replica, LogIndex applied, const cell::Cell& cell, const Effects& effects);

  // A change of the client, executed by entry `index`, was confirmed to it.
  void Confirmed(Time at, uint32_t client, uint32_t incarnation, LogIndex index);
  void Called(uint32_t client, CallId call, const v1::Command& command);
  // Whether the call was one of these.
  bool Answered(Time at, uint32_t client, CallId call, const v1::Outcome& outcome);
  void Stopped(uint32_t client);
  // A client's later stale reads ask for the index of `reply`, so that index must cover all that the reply shows.
  static void CheckIndex(Time at, uint32_t client, const v1::Reply& reply, Reporter* reporter);

 private:
  using Question = std::tuple<uint64_t, v1::CommandKind, std::string>;  // index, kind and name
  struct Seen {
    uint64_t index = 0;
    Time at = 0;
  };
  void Judge(Time at, ReplicaId replica, LogIndex applied, const cell::Cell& cell, const Effects& effects,
             const v1::Request& asked, const v1::Reply& reply);

  Reporter* reporter_;
  std::multimap<std::pair<ConnId, uint64_t>, v1::Request> asked_;  // unanswered, by connection and id
  std::map<std::pair<Question, std::string>, uint32_t> sent_;      // with the answers: by which incarnation
  std::map<Question, std::string> passed_;                         // the right answers in the state before the present step
  ByClient<CallId, v1::Command> called_;  // unanswered
  std::map<std::pair<uint32_t, uint32_t>, Seen> seen_;  // by client and incarnation: highest index
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_DATA_STALE_CHECKER_H_
