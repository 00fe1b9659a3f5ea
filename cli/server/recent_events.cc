#include "cli/server/recent_events.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"

namespace bramah::cli {

void RecentEvents::Add(Time now, const CoreEvent& event, const std::string& line) {
  if (event.kind == CoreEvent::kOperatorAction || event.kind == CoreEvent::kOperatorDenied) return;
  if (kept_.size() == kKept) kept_.pop_front();
  const std::string session = absl::StrCat("session ", absl::Hex(event.session.value(), absl::kZeroPad16));
  kept_.push_back({now, event.kind, absl::StrReplaceAll(line, {{session, "a session"}})});
  ++next_;
}

void RecentEvents::Report(Time now, uint64_t from, v1::StatusReply& reply) const {
  const uint64_t first = next_ - kept_.size();
  for (uint64_t number = from < first || from > next_ ? first : from; number < next_; ++number) {
    const Kept& kept = kept_[number - first];
    v1::RecentEvent& event = *reply.add_events();
    event.set_number(number);
    event.set_age_ns(now - kept.at);
    event.set_kind(std::string(EventName(kept.kind)));
    event.set_text(kept.line);
  }
}

}  // namespace bramah::cli
