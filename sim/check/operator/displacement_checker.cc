#include "sim/check/operator/displacement_checker.h"

#include <algorithm>

namespace bramah::sim {

void DisplacementChecker::AfterStep(const LocalStep& step, const replica::ServerView& view) {
  if (!may_be_displaced_ || !view.ready) return;
  const auto& members = view.configuration->members();
  const auto own = std::ranges::find(members, id_, &v1::Member::id);
  may_be_displaced_ = view.configured_at && own != members.end() && own->endpoint() != given_ && own->endpoint() != actual_;
  if (!may_be_displaced_) return;
  step.Judged("operator.displaced");
  for (const Effects::Ref ref : step.effects.ops()) {
    const bool dials = ref.op == Effects::Op::kConnect && step.effects.connect(ref).hello.role() == v1::Hello::PEER;
    const MessageKind sent = ref.op == Effects::Op::kSend ? step.effects.send(ref).kind : MessageKind::kNone;
    if (!dials && sent != MessageKind::kVoteRequest && sent != MessageKind::kAppendRequest) continue;
    step.Report("operator.displaced", (dials ? "dials a member from " : "sends a request of Raft from ") + given_ +
                                          ", although its recorded address is " + own->endpoint());
  }
}

}  // namespace bramah::sim
