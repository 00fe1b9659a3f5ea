#include "user.h"

#include <memory>
#include <utility>

namespace gikv {

void User::Named() {
  subscription_ = keeper().FollowDirectory(kRoot + "/Master/Process", [this](const auto& entries) {
    guides_.clear();
    if (!entries.ok()) return;
    for (const bramah::Entry& entry : *entries) guides_.push_back(entry.name);
  });
}

void User::Get(const std::string& key, absl::Duration patience, const Told& told) {
  Record record;
  record.set_key(key);
  AskAnybody(Message::GET, record, host().Now() + patience, told);
}

// First it gets a version, and then it writes that, which happens once if it is said twice. A question that were both would write
// again over what others have written since its first answer was lost.
void User::Put(const std::string& key, const std::optional<std::string>& value, absl::Duration patience, const Told& told,
               const std::function<void(const Version&)>& begins) {
  Record record;
  record.set_key(key);
  record.set_deleted(!value.has_value());
  record.set_value(value.value_or(""));
  const absl::Duration until = host().Now() + patience;
  AskAnybody(Message::PUT, record, until, [=, this](const absl::StatusOr<Record>& versioned) {
    if (!versioned.ok()) return told(versioned);
    if (begins != nullptr) begins(versioned->version());
    AskAnybody(Message::PUT, *versioned, until, told);
  });
}

void User::AskAnybody(Message::Kind kind, const Record& record, absl::Duration until, const Told& told) {
  Message question;
  question.set_kind(kind);
  *question.add_records() = record;
  const auto anybody = [this] { return guides_.empty() ? std::string() : guides_[host().Random() % guides_.size()]; };
  const auto asked = std::make_shared<uint64_t>(0);  // 0: it is over
  *asked = Ask(question, anybody, [asked, told](const Message& answer) {
    if (answer.records().empty()) return;  // that is none
    *asked = 0;
    told(answer.records(0));
  });
  After(until - host().Now(), [this, asked, told] {
    if (*asked == 0) return;
    Forget(std::exchange(*asked, 0));
    told(absl::DeadlineExceededError("no store for this key responded; a write may still take effect"));
  });
}

}  // namespace gikv
