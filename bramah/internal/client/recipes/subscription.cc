// Subscription, and what a Session can follow.
#include <memory>
#include <string>
#include <utility>

#include "bramah/client.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/recipes/node_follower.h"

namespace bramah {
namespace {

// An object that has no thread tells at once.
std::shared_ptr<Callbacks> CallbacksOf(const std::shared_ptr<SessionLink>& link) {
  return link == nullptr || link->loop()->inherited() ? std::make_shared<Callbacks>(nullptr) : link->MakeCallbacks();
}

Subscription Subscribe(const std::shared_ptr<SessionLink>& link, const std::shared_ptr<Callbacks>& callbacks,
                       NodeFollower::Subject subject, std::string_view path, const NodeFollower::Tell& tell) {
  if (link == nullptr || link->loop()->inherited()) {
    tell(link == nullptr ? NothingLeft() : InheritedByFork());
    return Internal::MakeSubscription({callbacks, [] {}});
  }
  const std::shared_ptr<NodeFollower> follower = NodeFollower::Begin(link, subject, std::string(path), tell);
  return Internal::MakeSubscription({callbacks, [link, follower] { link->Run([follower] { follower->End(); }); }});
}

}  // namespace

Subscription::Subscription(std::shared_ptr<Subscriber> subscriber) : subscriber_(std::move(subscriber)) {}
Subscription::Subscription(Subscription&&) noexcept = default;
Subscription& Subscription::operator=(Subscription&& other) noexcept {
  const Subscription former(std::exchange(subscriber_, std::exchange(other.subscriber_, nullptr)));
  return *this;
}
Subscription::~Subscription() {
  if (subscriber_ == nullptr) return;
  subscriber_->callbacks->Close();
  subscriber_->stop();
}

Subscription Session::Follow(std::string_view path, std::function<void(const absl::StatusOr<File>&)> tell) {
  const std::shared_ptr<Callbacks> callbacks = CallbacksOf(link_);
  return Subscribe(link_, callbacks, NodeFollower::Subject::kFile, path, TellingOfFile(callbacks, std::move(tell)));
}

Subscription Session::FollowDirectory(std::string_view path,
                                      std::function<void(const absl::StatusOr<std::vector<Entry>>&)> tell) {
  const std::shared_ptr<Callbacks> callbacks = CallbacksOf(link_);
  return Subscribe(link_, callbacks, NodeFollower::Subject::kDirectory, path, TellingOfDirectory(callbacks, std::move(tell)));
}

Subscription Session::FollowChanges(std::string_view path, std::function<void(const absl::StatusOr<DirectoryChanges>&)> tell) {
  const std::shared_ptr<Callbacks> callbacks = CallbacksOf(link_);
  return Subscribe(link_, callbacks, NodeFollower::Subject::kDirectory, path, TellingOfChanges(callbacks, std::move(tell)));
}

Subscription Session::FollowLeader(std::string_view path, std::function<void(const absl::StatusOr<Leader>&)> tell) {
  const std::shared_ptr<Callbacks> callbacks = CallbacksOf(link_);
  return Subscribe(link_, callbacks, NodeFollower::Subject::kLeader, path,
                   TellingOfLeader(callbacks, std::string(path), std::move(tell)));
}

Subscription Session::FollowState(std::function<void(const SessionStatus&)> tell) {
  const std::shared_ptr<Callbacks> callbacks = CallbacksOf(link_);
  const auto listener = [callbacks, tell = std::move(tell)](const SessionStatus& status) {
    if (tell != nullptr) callbacks->Run([tell, status] { tell(status); });
  };
  if (link_ == nullptr || link_->loop()->inherited()) {
    listener(status());
    return Internal::MakeSubscription({callbacks, [] {}});
  }
  const auto number = std::make_shared<uint64_t>();
  link_->Run([link = link_, number, listener] { *number = link->ListenToState(listener); });
  return Internal::MakeSubscription(
      {callbacks, [link = link_, number] { link->Run([link, number] { link->ForgetStateListener(*number); }); }});
}

}  // namespace bramah
