// What the cause checkers share: one step of a process.
#ifndef BRAMAH_SIM_CAUSES_SEEN_STEP_H_
#define BRAMAH_SIM_CAUSES_SEEN_STEP_H_

#include <algorithm>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <variant>

#include "absl/strings/str_cat.h"
#include "core/api/effects.h"
#include "core/api/step.h"
#include "core/client/client.h"
#include "core/replica/view.h"
#include "core/wire/relay.h"
#include "sim/base/incarnation.h"
#include "sim/check/reporter.h"
#include "sim/plan/plan.pb.h"

namespace bramah::sim {

// A bit for each kind of message among the effects.
inline uint64_t SentKindsOf(const Effects& effects) {
  uint64_t kinds = 0;
  for (const Effects::Ref ref : effects.ops()) {
    if (ref.op == Effects::Op::kSend) kinds |= uint64_t{1} << static_cast<int>(effects.send(ref).kind);
  }
  return kinds;
}

struct ProcessStep {
  // The message that the step takes, if it is of this type.
  template <class M>
  const M* Received() const {
    const auto* const deliver = std::get_if<Deliver>(&input);
    return deliver == nullptr ? nullptr : deliver->message.As<M>();
  }
  // Calls visit(connection, message) for each message of this type that the step sends, also inside a Relay.
  template <class M, class Visit>
  void ForEachSent(const Visit& visit) const {
    if (!Sends(KindOf<M>::kKind) && !Sends(MessageKind::kRelay)) return;
    for (const Effects::Ref ref : effects.ops()) {
      if (ref.op != Effects::Op::kSend) continue;
      const Effects::SendOp& send = effects.send(ref);
      const Message whole{send.kind, send.body};
      if (const M* const message = (send.kind == KindOf<M>::kKind ? whole : Unwrapped(whole)).template As<M>()) {
        visit(send.to, *message);
      }
    }
  }
  bool Sends(MessageKind kind) const { return (sent_kinds >> static_cast<int>(kind) & 1) != 0; }
  bool Has(CoreEvent::Kind kind) const {
    const auto events = effects.events();
    return std::any_of(events.begin(), events.end(), [kind](const CoreEvent& event) { return event.kind == kind; });
  }
  // Reports about this process; `what` follows its name.
  void Report(Reporter* reporter, std::string_view checker, const std::string& what) const {
    reporter->Report(checker, at, absl::StrCat(server != nullptr ? "r" : "c", number, " ", what),
                     {server != nullptr ? Subject::Replica(number) : Subject::Client(number)});
  }

  Time at;          // real
  Time local;       // by the clock of the process
  uint32_t number;  // N of "rN" or "cN"
  const Input& input;
  const Effects& effects;
  const replica::ServerView* server;  // after the step; one of the two is null
  const client::ClientView* client;
  uint64_t sent_kinds = SentKindsOf(effects);
};

// "session 1.313", as in the timeline.
inline std::string SessionText(SessionId session) {
  return absl::StrCat("session ", IncarnationOf(session), ".", session.value() & ((uint64_t{1} << 48) - 1));
}

// The latest real instant at which the world stood between client or proxy "cN" and a master.
using LastDisruption = std::function<Time(uint32_t)>;

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CAUSES_SEEN_STEP_H_
