#include "sim/trace/traffic.h"

#include <string>

namespace bramah::sim {

void Traffic::Stepped(Time at, ProcessId, const Node&, const Input&, const Effects& effects) {
  if (counted_since_ != period_.since()) {
    counted_since_ = period_.since();
    messages_ = {};
    bytes_ = {};
    syncs_ = 0;
  }
  if (!period_.Covers(at)) return;
  for (const Effects::Ref ref : effects.ops()) {
    if (ref.op == Effects::Op::kSend) ++messages_[static_cast<uint8_t>(effects.send(ref).kind)];
  }
}

void Traffic::AddTo(Measures& measures) const {
  measures.counts["syncs"] = syncs_;
  for (size_t kind = 0; kind < messages_.size(); ++kind) {
    if (messages_[kind] == 0) continue;
    const std::string name(KindName(static_cast<MessageKind>(kind)));
    measures.counts["messages." + name] = messages_[kind];
    measures.counts["bytes." + name] = bytes_[kind];
  }
}

}  // namespace bramah::sim
