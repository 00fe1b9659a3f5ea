// One step of one process, as checkers see it. LocalStep has only what the process itself could know, and ProcessStep adds what
// the world knows.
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
  Subject subject() const {
    return kind == kForeign ? Subject::Cell() : kind == kReplica ? Subject::Replica(number) : Subject::Client(number);
  }

  Kind kind = kReplica;
  uint32_t number = 1;
};

// A message and the connection on which it comes or goes.
struct Transmission {
  template <class M>
  const M* As() const {
    return message.As<M>();
  }

  ConnId conn;
  Message message;
};

// The reporter of one process at one real instant, which it does not reveal.
class StepReporter {
 public:
  StepReporter(Reporter* reporter, ProcessName process, Time at) : reporter_(reporter), process_(process), at_(at) {}

  // Reports a violation by the process. `what` is a sentence without its subject.
  void Report(std::string_view checker, const std::string& what) const {
    reporter_->Report(checker, at_, absl::StrCat(std::string(1, process_.kind), process_.number, " ", what), {process_.subject()});
  }
  // Counts a case that the checker has compared with its rule.
  void Judged(CheckerIndex checker) const { reporter_->Judged(checker); }
  // Counts a case that it skips. See Reporter::NotJudged.
  void NotJudged(CheckerIndex checker, std::string_view reason) const { reporter_->NotJudged(checker, reason); }

 private:
  Reporter* reporter_;
  ProcessName process_;
  Time at_;
};

// A checker that takes this view compares only readings of one clock, so its rule holds at any clock rate and in a forked cell.
struct LocalStep : StepReporter {
  // Returns the message that the step takes if it is of this type, and otherwise null.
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
  // Calls visit(connection, message) for each message of this type that the step sends, also inside a Relay.
  template <class M, class Visit>
  void ForEachSent(const Visit& visit) const {
    if ((sent_kinds & (BitOf(KindOf<M>::kKind) | BitOf(MessageKind::kRelay))) == 0) return;
    const auto filter = [&visit](const Transmission& sent) {
      const Message message = sent.message.kind == KindOf<M>::kKind ? sent.message : Unwrapped(sent.message);
      if (const M* const wanted = message.As<M>()) visit(sent.conn, *wanted);
    };
    ForEachEffect(filter, [](const CoreEvent&) {});
  }
  bool Has(CoreEvent::Kind kind) const {
    const auto events = effects.events();
    return std::any_of(events.begin(), events.end(), [kind](const CoreEvent& event) { return event.kind == kind; });
  }

  Time local;        // The reading of the process's own clock.
  bool doubted;      // The process has been told that this clock is unreliable.
  ReplicaId sender;  // The sender of the received message, if that is a replica of the process's own cell.
  const Input& input;
  const Effects& effects;
  Transmission received = MessageIn();  // Its kind is kNone unless the input is a message.
  uint64_t sent_kinds = SentKinds();    // It has a bit for each kind of message among the effects.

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

struct ProcessStep : LocalStep {
  Time at;          // The real time of the step.
  uint32_t number;  // The number in the process's name.
  // The state of the process after the step. One of the two is null.
  const replica::ServerView* server;
  const client::ClientView* client;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_STEP_H_
