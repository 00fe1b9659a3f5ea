#include "bramah/internal/client/follower.h"

#include "bramah/client.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/node_facts.h"
#include "core/api/path.h"

namespace bramah {

void Follower::Stop() {
  link_->Run([self = shared_from_this()] { self->End(); });
}

void Follower::End() {
  tell_ = nullptr;
  Close(std::exchange(handle_, 0));
}

void Follower::Close(uint64_t handle) {
  if (handle == 0) return;
  link_->Listen(handle, nullptr);
  link_->Tell(CommandOf(v1::CLOSE, handle));
}

void Follower::Say(const absl::StatusOr<v1::Outcome>& found) {
  if (tell_ == nullptr) return;
  const bool missing = absl::IsNotFound(found.status());
  if (std::exchange(missing_, missing) && missing) return;
  const Tell tell = tell_;  // which may end this
  if (!found.ok() && !missing) End();
  tell(found);
}

void Follower::Search() {
  if (tell_ == nullptr) return;
  changed_ = searching_;
  if (!std::exchange(searching_, true)) Open(path_);
}

void Follower::Open(const std::string& path) {
  v1::Command open = CommandOf(v1::OPEN);
  open.set_path(path);
  const bool file = path == path_ && question_ == v1::GET_CONTENTS;
  open.set_events(v1::EVENT_HANDLE_INVALID | (file ? v1::EVENT_CONTENTS : v1::EVENT_CHILDREN));
  link_->Ask(std::move(open), name_, kNever, [self = shared_from_this(), path](const absl::StatusOr<v1::Outcome>& opened) {
    self->OnOpened(path, opened);
  });
}

void Follower::OnOpened(const std::string& path, const absl::StatusOr<v1::Outcome>& opened) {
  if (!opened.ok()) {
    const bool missing = absl::IsNotFound(opened.status());
    if (path == path_ || !missing) Say(opened.status());
    if (missing && tell_ != nullptr) return Open(std::string(ParentPath(path)));
    searching_ = false;
    return;
  }
  searching_ = false;
  if (tell_ == nullptr) return Close(opened->handle());
  const bool watched = handle_ != 0 && path == watched_;  // all the time, so nothing was missed
  if (watched) {
    Close(opened->handle());
    if (std::exchange(changed_, false)) Search();
    return;
  }
  Watch(path, opened->handle());
}

void Follower::Watch(const std::string& path, uint64_t handle) {
  Close(std::exchange(handle_, handle));
  watched_ = path;
  link_->Listen(handle, [self = shared_from_this()](const CoreEvent& event) { self->OnEvent(event); });
  path == path_ ? Read() : Search();  // what is below may have been made before it was watched
}

void Follower::OnEvent(const CoreEvent& event) {
  if (event.kind == CoreEvent::kSessionEnded) {
    return Say(absl::FailedPreconditionError(name_ + " is followed no more, for the session has ended; open another"));
  }
  // What it may have missed is told yet. Its own reads have events, too.
  const bool changed = event.kind == CoreEvent::kContentsModified || event.kind == CoreEvent::kChildrenChanged ||
                       event.kind == CoreEvent::kHandleInvalid;
  if (!changed) return;
  if (event.kind == CoreEvent::kHandleInvalid) Close(std::exchange(handle_, 0));
  handle_ != 0 && watched_ == path_ ? Read() : Search();
}

void Follower::Read() {
  changed_ = reading_;
  if (std::exchange(reading_, true)) return;
  const auto read = [self = shared_from_this(), handle = handle_](const absl::StatusOr<v1::Outcome>& outcome) {
    self->OnRead(handle, outcome);
  };
  link_->Ask(CommandOf(question_, handle_), name_, kNever, read);
}

void Follower::OnRead(uint64_t handle, const absl::StatusOr<v1::Outcome>& read) {
  reading_ = false;
  const bool again = std::exchange(changed_, false);
  if (handle != handle_) return;  // it is gone, and looked for
  if (!absl::IsAborted(read.status())) Say(read);  // if it was: removed, which an event tells
  if (again && handle == handle_) Read();
}

// ---------------------------------------------------------------------------------------------------------------- programs

namespace {

// `facts`: what the program is told of an answer.
template <class Facts, class Tell>
std::shared_ptr<Follower> Begin(const std::shared_ptr<SessionLink>& link, v1::CommandKind question, std::string_view path, Facts facts,
                                Tell tell) {
  v1::Command command;
  const absl::Status status = Prepare(link, path, &command);
  if (link == nullptr) {
    tell(status);
    return nullptr;
  }
  const auto told = [facts, tell = std::move(tell)](const absl::StatusOr<v1::Outcome>& found) {
    found.ok() ? tell(facts(*found)) : tell(found.status());
  };
  const auto follower = std::make_shared<Follower>(link, question, command.path(), std::string(path), told);
  link->Run([follower, status, told] { status.ok() ? follower->Begin() : told(status); });
  return follower;
}

}  // namespace

Subscription Session::Follow(std::string_view path, std::function<void(const absl::StatusOr<File>&)> tell) {
  return Subscription(bramah::Begin(link_, v1::GET_CONTENTS, path, FileOf, std::move(tell)));
}

Subscription Session::FollowDirectory(std::string_view path, std::function<void(const absl::StatusOr<std::vector<Entry>>&)> tell) {
  return Subscription(bramah::Begin(link_, v1::READ_DIR, path, EntriesOf, std::move(tell)));
}

Subscription::Subscription(std::shared_ptr<Follower> follower) : follower_(std::move(follower)) {}
Subscription::Subscription(Subscription&&) noexcept = default;
Subscription& Subscription::operator=(Subscription&& other) noexcept {
  std::swap(follower_, other.follower_);
  return *this;
}
Subscription::~Subscription() {
  if (follower_ != nullptr) follower_->Stop();
}

}  // namespace bramah
