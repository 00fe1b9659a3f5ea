// A step is one input to a process, together with the effects that the process produces for it. This file defines how checkers
// see a step. LocalStep has only what the process itself could know, and ProcessStep adds the real time and the process's state.
#ifndef BRAMAH_SIM_CHECK_STEP_H_
#define BRAMAH_SIM_CHECK_STEP_H_

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "absl/strings/str_cat.h"
#include "core/api/effects.h"
#include "core/api/step.h"
#include "core/client/client.h"
#include "core/replica/view.h"
#include "core/wire/relay.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

// A process as plans and timelines name it: "r2", "c7", or "s2" for a replica of a foreign cell.
struct ProcessName {
  enum Kind : char { kReplica = 'r', kClient = 'c', kForeign = 's' };

  // Returns the id of a replica in its own cell, and none for a client.
  ReplicaId replica() const { return kind == kClient ? ReplicaId() : ReplicaId(number); }
  // Returns the subject whose excuses cover a violation by the process. A foreign replica has no excuses of its own.
  Subject subject() const {
    if (kind == kForeign) return Subject::Cell();
    return kind == kReplica ? Subject::Replica(number) : Subject::Client(number);
  }

  Kind kind = kReplica;  // The letter of the name.
  uint32_t number = 1;   // The number after the letter. The processes of each kind are counted from 1.
};

// A message and the connection on which it is received or sent. The message's body is valid only during the step.
struct Transmission {
  // Returns the message if it is of type M, and otherwise null.
  template <class M>
  const M* As() const {
    return message.As<M>();
  }

  ConnId conn;
  Message message;
};

// Reports on behalf of one process at one real time. The time is private, so that a checker of a LocalStep cannot depend on it.
class StepReporter {
 public:
  StepReporter(Reporter* reporter, ProcessName process, Time at) : reporter_(reporter), process_(process), at_(at) {}

  // Reports a violation by the process. `what` is a sentence without its subject, such as "votes twice".
  void Report(std::string_view checker, const std::string& what) const {
    reporter_->Report(checker, at_, absl::StrCat(std::string(1, process_.kind), process_.number, " ", what),
                      {process_.subject()});
  }
  // Counts a case that the checker has compared with its rule.
  void Judged(CheckerIndex checker) const { reporter_->Judged(checker); }
  // Counts a case that the checker skips. See Reporter::NotJudged.
  void NotJudged(CheckerIndex checker, std::string_view reason) const { reporter_->NotJudged(checker, reason); }

 private:
  Reporter* reporter_;
  ProcessName process_;
  Time at_;
};

// A step as its own process sees it. A checker that takes a LocalStep compares only readings of one clock, so its rule holds at
// any clock rate and in a forked cell. The references are valid only until the checker returns.
struct LocalStep : StepReporter {
  // Returns the message that the step receives if it is of type M, and otherwise null.
  template <class M>
  const M* Received() const {
    return received.As<M>();
  }
  // Calls `sent` with each Transmission and `happened` with each CoreEvent, in the order of the effects.
  template <class Sent, class Happened>
  void ForEachEffect(const Sent& sent, const Happened& happened) const {
    for (const Effects::Ref ref : effects.ops()) {
      if (ref.op == Effects::Op::kEvent) happened(effects.event(ref));
      if (ref.op != Effects::Op::kSend) continue;
      const Effects::SendOp& send = effects.send(ref);
      sent(Transmission{send.to, {send.kind, send.body}});
    }
  }
  // Calls visit(connection, message) for each message of type M that the step sends, also inside a Relay.
  template <class M, class Visit>
  void ForEachSent(const Visit& visit) const {
    const uint64_t wanted_kinds = BitOf(KindOf<M>::kKind) | BitOf(MessageKind::kRelay);
    if ((sent_kinds & wanted_kinds) == 0) return;
    const auto filter = [&visit](const Transmission& sent) {
      // A Relay is unwrapped unless the caller has asked for Relays themselves.
      const Message message = sent.message.kind == KindOf<M>::kKind ? sent.message : Unwrapped(sent.message);
      if (const M* const wanted = message.As<M>()) visit(sent.conn, *wanted);
    };
    ForEachEffect(filter, [](const CoreEvent&) {});
  }
  // Returns whether the step has an event of this kind.
  bool Has(CoreEvent::Kind kind) const {
    const auto events = effects.events();
    return std::any_of(events.begin(), events.end(), [kind](const CoreEvent& event) { return event.kind == kind; });
  }

  Time local;                           // The reading of the process's own clock.
  bool doubted;                         // Whether the process has been told that its clock is unreliable.
  ReplicaId sender;                     // The sender of the received message, if that is a replica of the process's own cell.
  const Input& input;                   // What the process takes in this step.
  const Effects& effects;               // What the process does in response.
  Transmission received = MessageIn();  // The received message. Its kind is kNone if the input is no message.
  uint64_t sent_kinds = SentKinds();    // One bit for each kind of message that is sent. Lets ForEachSent return early.

 private:
  static uint64_t BitOf(MessageKind kind) { return uint64_t{1} << static_cast<int>(kind); }
  Transmission MessageIn() const {
    const auto* const deliver = std::get_if<Deliver>(&input);
    return deliver == nullptr ? Transmission() : Transmission{deliver->conn, deliver->message};
  }
  uint64_t SentKinds() const {
    uint64_t kinds = 0;
    ForEachEffect([&kinds](const Transmission& sent) { kinds |= BitOf(sent.message.kind); }, [](const CoreEvent&) {});
    return kinds;
  }
};

// A step as the simulator sees it.
struct ProcessStep : LocalStep {
  Time at;          // The real time of the step.
  uint32_t number;  // The number in the process's name.
  // The state of the process after the step. A replica has only `server`, and a client or proxy only `client`; the other is null.
  const replica::ServerView* server;
  const client::ClientView* client;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_STEP_H_
