#include "bramah/internal/client/recipes/node_follower.h"

#include <algorithm>
#include <mutex>
#include <optional>

#include "absl/strings/str_cat.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/calls/node_facts.h"
#include "bramah/internal/client/outcome_status.h"
#include "bramah/internal/client/recipes/directory_view.h"
#include "core/api/path.h"

namespace bramah {
namespace {

// So many listings in a row are held back if their pages are of different moments. A master of release 0.6 cannot mend them.
constexpr int kTornListingsMax = 2;

// A status is copied, because the callback may run on another thread.
template <class Facts>
void TellLatest(Callbacks& callbacks, const std::function<void(const absl::StatusOr<Facts>&)>& tell,
                absl::StatusOr<Facts> facts) {
  if (tell == nullptr) return;
  if (!facts.ok()) facts = CopyOf(facts.status());
  callbacks.RunLatest([tell, facts = std::move(facts)] { tell(facts); });
}

}  // namespace

std::shared_ptr<NodeFollower> NodeFollower::Begin(const std::shared_ptr<SessionLink>& link, Subject subject,
                                                  const std::string& name, Tell tell) {
  const auto follower = std::make_shared<NodeFollower>(link, subject, name, std::move(tell));
  link->Run([follower] {
    v1::Command named;
    const absl::Status status = Prepare(follower->link_, follower->name_, &named);
    follower->path_ = named.path();
    if (!status.ok()) return follower->Say(status);
    follower->Search();
  });
  return follower;
}

void NodeFollower::End() {
  tell_ = nullptr;
  lag_listener_ = nullptr;
  Close(std::exchange(handle_, 0));
}

void NodeFollower::Close(uint64_t handle) {
  if (handle == 0) return;
  link_->Listen(handle, nullptr);
  link_->Tell(CommandOf(v1::CLOSE, handle));
}

void NodeFollower::Say(const OutcomeView& found) {
  if (tell_ == nullptr) return;
  const bool missing = absl::IsNotFound(found.status());
  if (missing_ && missing) return;
  missing_ = missing;
  const Tell tell = tell_;  // which may end this
  if (!found.ok() && !missing) End();
  tell(found);
}

void NodeFollower::Search() {
  if (tell_ == nullptr) return;
  search_again_ = searching_;
  if (searching_) return;
  searching_ = true;
  Open(path_);
}

void NodeFollower::Open(const std::string& path) {
  v1::Command open = CommandOf(v1::OPEN);
  open.set_path(path);
  const bool file = path == path_ && subject_ != Subject::kDirectory;
  const uint32_t releases = file && subject_ == Subject::kLeader ? v1::EVENT_LOCK_RELEASED : 0;
  open.set_events(v1::EVENT_HANDLE_INVALID | (file ? v1::EVENT_CONTENTS : v1::EVENT_CHILDREN) | releases);
  open.set_open_flags(v1::OPEN_OBSERVE);
  link_->Ask(open, name_, kInBackground,
             [self = shared_from_this(), path](const OutcomeView& opened) { self->OnOpened(path, opened); });
}

void NodeFollower::OnOpened(const std::string& path, const OutcomeView& opened) {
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
    const bool again = std::exchange(search_again_, false);
    if (again) Search();
    return;
  }
  Watch(path, opened->handle());
}

void NodeFollower::Watch(const std::string& path, uint64_t handle) {
  Close(std::exchange(handle_, handle));
  watched_ = path;
  listed_as_of_.reset();
  link_->Listen(handle, [self = shared_from_this()](const CoreEvent& event) { self->OnEvent(event); });
  if (path == path_) {
    Read();
  } else {
    Search();  // what is below may have been made before it was watched
  }
}

void NodeFollower::OnEvent(const CoreEvent& event) {
  if (event.kind == CoreEvent::kSessionEnded) {
    return Say(StatusWith(absl::StatusCode::kFailedPrecondition, "", "the watch on " + name_ + " ended with its session",
                          "open another"));
  }
  // What it may have missed is told yet, but for a release.
  const bool released = event.kind == CoreEvent::kLockReleased || event.kind == CoreEvent::kMasterFailedOver ||
                        event.kind == CoreEvent::kEventsLost;
  const bool changed = event.kind == CoreEvent::kContentsModified || event.kind == CoreEvent::kChildrenChanged ||
                       event.kind == CoreEvent::kHandleInvalid;
  if (!changed && !(released && subject_ == Subject::kLeader && watched_ == path_)) return;
  if (event.kind == CoreEvent::kHandleInvalid) Close(std::exchange(handle_, 0));
  const bool found = handle_ != 0 && watched_ == path_;
  unread_since_ = found ? std::min(unread_since_, link_->EventsDueSince()) : kNever;
  TellLag();
  if (found) {
    Read();
  } else {
    Search();
  }
}

void NodeFollower::TellLag() {
  if (lag_listener_ != nullptr) lag_listener_(std::min(unread_since_, reading_since_));
}

void NodeFollower::Read() {
  read_again_ = reading_;
  if (reading_) return;
  reading_ = true;
  reading_since_ = std::exchange(unread_since_, kNever);
  const auto read = [self = shared_from_this(), handle = handle_](const OutcomeView& outcome) {
    const Time since = std::exchange(self->reading_since_, kNever);
    if (outcome.ok() && outcome->has_torn_since()) self->unread_since_ = std::min(self->unread_since_, since);
    self->OnRead(handle, outcome);
    self->TellLag();
  };
  v1::Command question = CommandOf(subject_ == Subject::kDirectory ? v1::READ_DIR : v1::GET_CONTENTS, handle_);
  question.set_with_stat(subject_ == Subject::kLeader);
  if (!std::exchange(lists_all_, false) && listed_as_of_.has_value()) question.set_since(*listed_as_of_);
  link_->Ask(question, name_, kInBackground, read);
}

void NodeFollower::OnRead(uint64_t handle, const OutcomeView& read) {
  reading_ = false;
  const bool again = std::exchange(read_again_, false);
  if (handle != handle_) {  // it is gone, and looked for
    if (again && handle_ != 0 && watched_ == path_) Read();
    return;
  }
  const bool is_torn = read.ok() && read->has_torn_since();
  if (read.ok() && subject_ == Subject::kDirectory) {
    OnListed(*read);
  } else if (!absl::IsAborted(read.status())) {  // if it was: removed, which an event tells
    Say(read);
  }
  if ((again || is_torn) && handle == handle_) Read();
}

void NodeFollower::OnListed(const v1::Outcome& listing) {
  const std::optional<v1::Outcome> torn = std::exchange(torn_, std::nullopt);
  listed_as_of_ = listing.has_torn_since() ? listing.torn_since() : listing.children_changed();
  torn_listings_ = listing.has_torn_since() ? torn_listings_ % (kTornListingsMax + 1) + 1 : 0;
  if (torn_listings_ > 0 && torn_listings_ <= kTornListingsMax) {
    torn_ = listing;
  } else if (torn.has_value() && listing.only_changes()) {
    Say(WithChanges(*torn, listing));
  } else {
    Say(listing);
  }
}

NodeFollower::Tell TellingOfFile(const std::shared_ptr<Callbacks>& callbacks,
                                 std::function<void(const absl::StatusOr<File>&)> tell) {
  return [callbacks, tell = std::move(tell)](const OutcomeView& found) {
    if (!found.ok()) return TellLatest<File>(*callbacks, tell, found.status());
    TellLatest<File>(*callbacks, tell, FileOf(*found));
  };
}

NodeFollower::Tell TellingOfDirectory(const std::shared_ptr<Callbacks>& callbacks,
                                      std::function<void(const absl::StatusOr<std::vector<Entry>>&)> tell) {
  using Entries = std::vector<Entry>;
  return [callbacks, tell = std::move(tell), view = std::make_shared<DirectoryView>()](const OutcomeView& found) {
    if (!found.ok()) return TellLatest<Entries>(*callbacks, tell, found.status());
    view->Apply(*found);
    TellLatest<Entries>(*callbacks, tell, view->Entries());
  };
}

// A callback takes all changes that are pending when it runs, so it may replace an earlier one that has not begun.
NodeFollower::Tell TellingOfChanges(const std::shared_ptr<Callbacks>& callbacks,
                                    std::function<void(const absl::StatusOr<DirectoryChanges>&)> tell) {
  struct State {
    DirectoryView view;
    std::mutex mutex;
    PendingChanges pending;  // guarded by mutex
  };
  return [callbacks, tell = std::move(tell), state = std::make_shared<State>()](const OutcomeView& found) {
    if (!found.ok() && !absl::IsNotFound(found.status())) return TellLatest<DirectoryChanges>(*callbacks, tell, found.status());
    const v1::Outcome& listing = found.ok() ? *found : v1::Outcome::default_instance();
    if (tell == nullptr || (listing.only_changes() && listing.children().empty())) return;
    const DirectoryChanges changes = state->view.Apply(listing);
    {
      const std::lock_guard lock(state->mutex);
      state->pending.Add(changes);
    }
    callbacks->RunLatest([tell, state] {
      std::unique_lock lock(state->mutex);
      const absl::StatusOr<DirectoryChanges> taken = state->pending.Take();
      lock.unlock();
      tell(taken);
    });
  };
}

// Until a new holder has written the file, it names the one before.
NodeFollower::Tell TellingOfLeader(const std::shared_ptr<Callbacks>& callbacks, std::string name,
                                   std::function<void(const absl::StatusOr<Leader>&)> tell) {
  const auto told = std::make_shared<std::optional<uint64_t>>();  // the position of the leader's write; 0: that there is none
  return [callbacks, name = std::move(name), tell = std::move(tell), told](const OutcomeView& found) {
    if (!found.ok() && !absl::IsNotFound(found.status())) {
      told->reset();
      return TellLatest<Leader>(*callbacks, tell, found.status());
    }
    const bool leads = found.ok() && found->lock_mode() == v1::EXCLUSIVE && found->content_changed() > found->lock_generation();
    const uint64_t written = leads ? found->content_changed() : 0;
    if (*told == written) return;
    *told = written;
    if (leads) return TellLatest<Leader>(*callbacks, tell, Leader{found->contents(), found->lock_generation()});
    TellLatest<Leader>(
        *callbacks, tell,
        StatusWith(absl::StatusCode::kNotFound, "no_leader", absl::StrCat(name, " has no leader now"), "wait for one"));
  };
}

}  // namespace bramah
