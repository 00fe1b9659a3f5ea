#include "services/mirror/mirror.h"

#include <algorithm>
#include <utility>

namespace bramah::mirror {
namespace {

constexpr absl::Duration kFirstPause = absl::Milliseconds(100);
constexpr absl::Duration kLongestPause = absl::Seconds(5);

}  // namespace

Mirror::Mirror(SessionKeeper& source, SessionKeeper& target, Settings settings)
    : settings_(std::move(settings)), pause_(kFirstPause) {
  settings_.on_equal = [this, tell = settings_.on_equal](const Tally& tally) {
    pause_ = kFirstPause;
    tell(tally);
  };
  const auto follow = [this](std::shared_ptr<Session>& latest) {
    return [this, &latest](const std::shared_ptr<Session>& session) {
      latest = session;
      Attempt();
    };
  };
  source_sessions_ = source.FollowSession(follow(source_));
  target_sessions_ = target.FollowSession(follow(target_));
}

void Mirror::Attempt() {
  retry_ = nullptr;
  copier_.reset();
  claim_.reset();
  if (source_ == nullptr || target_ == nullptr) return;
  const Task::Shared shared{&settings_, source_, target_,
                            [this](const absl::Status& status, bool refused) { Fail(status, refused); }};
  claim_.emplace(shared, binding_).Begin([this, shared] {
    has_claimed_ = true;
    copier_.emplace(shared, *claim_).Begin();
  });
}

void Mirror::Fail(const absl::Status& status, bool refused) {
  settings_.on_problem(status, refused);
  copier_.reset();
  claim_.reset();
  retry_ = std::make_shared<char>();
  settings_.after(std::exchange(pause_, std::min(2 * pause_, kLongestPause)), [this, due = std::weak_ptr(retry_)] {
    if (!due.expired()) Attempt();
  });
}

}  // namespace bramah::mirror
