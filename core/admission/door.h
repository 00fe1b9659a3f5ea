// Door: judges who of those that connect to a replica may stay. Pure: it knows who is in, but neither sockets nor time.
//
// A place is kept for every session that lives and whose client is not here, so that clients which come over from a former master
// find room, however many others were faster. Replicas always come in.
#ifndef BRAMAH_CORE_ADMISSION_DOOR_H_
#define BRAMAH_CORE_ADMISSION_DOOR_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "core/admission/limits.h"
#include "core/base/ids.h"
#include "core/wire/wire.pb.h"

namespace bramah::admission {

class Door {
 public:
  // `replica` is who refuses, for the reasons.
  Door(uint32_t replica, const Limits& limits) : replica_(replica), limits_(limits) {}

  // Lets whoever said `hello` in as `conn`, or says why not. `sessions` live in the cell, wherever their clients are.
  std::optional<v1::Farewell> Enter(ConnId conn, const v1::Hello& hello, uint64_t sessions);
  // The client of `conn` asks for a session. It may have come in when there were fewer; says why it has to leave after all.
  std::optional<v1::Farewell> AskForSession(ConnId conn, uint64_t sessions);
  // The client of `conn` was given a session.
  void HasSession(ConnId conn);
  void Leave(ConnId conn);

  size_t clients() const { return guests_.size(); }
  size_t with_session() const { return with_session_; }
  size_t refused_full() const { return refused_full_; }
  size_t refused_principal() const { return refused_principal_; }
  const Limits& limits() const { return limits_; }

 private:
  struct Guest {
    std::string principal;
    bool session = false;
  };

  v1::Farewell Refusal(size_t limit, const std::string& whose) const;

  uint32_t replica_;
  Limits limits_;
  std::map<ConnId, Guest> guests_;
  std::map<std::string, size_t> principals_;  // how many of the guests each is
  size_t with_session_ = 0;                   // of the guests
  size_t refused_full_ = 0;
  size_t refused_principal_ = 0;
};

}  // namespace bramah::admission

#endif  // BRAMAH_CORE_ADMISSION_DOOR_H_
