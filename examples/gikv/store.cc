#include "store.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "bramah/recipes.h"
#include "ring.h"

namespace gikv {
namespace {

constexpr int kLooksInVain = 25;  // five seconds

}  // namespace

// What is kept is kept, whatever becomes of the session.
void Store::Opened() {
  member_.reset();
  backups_.reset();
  competes_ = removed_ = false;
  StepDown();
  Join();
}

void Store::Join() {
  Then(bramah::JoinAsync(session(), FileOf("Backup"), name(), Card()), [this](absl::StatusOr<bramah::Handle> joined) {
    if (absl::IsNotFound(joined.status())) return launcher().exit();  // there is no such worker any more
    if (!joined.ok()) return Later([this] { Join(); });
    member_ = *std::move(joined);
    FollowBackups();
  });
}

void Store::FollowBackups() {
  const auto meet = [this](const absl::StatusOr<std::vector<bramah::Entry>>& entries) {
    if (!entries.ok() && !absl::IsNotFound(entries.status())) return;
    std::set<std::string> names;
    if (entries.ok()) {
      for (const bramah::Entry& entry : *entries) names.insert(entry.name);
    }
    replicator_.Meet(names);
    if (!member_.has_value() || names.contains(name())) return;
    member_.reset();
    removed_ = true;
  };
  backups_ = keeper().FollowDirectory(FileOf("Backup"), meet);
}

void Store::Look() {
  // Both make files, which would stay for ever if the master is cleaning up after the worker.
  const bool needed = IsNeeded();
  if (needed && std::exchange(removed_, false)) Join();
  if (needed && member_.has_value()) Compete();
  const bool certain = session().state() == bramah::SessionState::kActive;
  if (certain && primary_.has_value() && !primary_->held()) StepDown();
  if (ring_lock_.has_value() && (ring_wanted_ || (certain && !ring_lock_->held()))) {
    GiveRingUp();
    LockRing();  // whoever waits for it gets it first
  }
  replicator_.Look();
  home_.Update(map_.ring());
  if (serves() && home_.ended()) BeginHome();
  looks_in_vain_ = needed ? 0 : looks_in_vain_ + 1;
  if (looks_in_vain_ > kLooksInVain) launcher().exit();
}

// Without a view server, only to hand over the records. An empty view may just not have been heard of yet.
bool Store::IsNeeded() const {
  return map_.HasViewServer(worker_) || (SourcesOf(map_.ring()).contains(worker_) && MayLead(map_.ViewOf(worker_)));
}

// ---------------------------------------------------------------------------------------------------------------- the primary

// Only who has everything can follow a primary. Of a worker that never had one, anybody can be the first.
bool Store::MayLead(const View& view) const {
  return view.members().empty() || std::count(view.members().begin(), view.members().end(), name()) > 0;
}

void Store::Compete() {
  if (competes_ || primary_.has_value() || !MayLead(map_.ViewOf(worker_))) return;
  competes_ = true;
  Then(session().AcquireAsync(FileOf("Primary"), {.timeout = absl::InfiniteDuration()}), [this](absl::StatusOr<bramah::Lock> acquired) {
    competes_ = false;
    if (!acquired.ok()) return;
    const auto lock = std::make_shared<bramah::Lock>(*std::move(acquired));
    Then(session().ReadAsync(FileOf("Primary")), [this, lock](const absl::StatusOr<bramah::File>& view) { Lead(lock, view); });
  });
}

// Much may have happened while it waited.
void Store::Lead(const std::shared_ptr<bramah::Lock>& lock, const absl::StatusOr<bramah::File>& file) {
  const View view = file.ok() ? FromFile<View>(file->contents) : View();
  if (!file.ok() || !MayLead(view)) return;
  primary_ = std::move(*lock);
  host().Tell(absl::StrCat("is the primary of worker ", worker_, " after view ", view.number()));
  replicator_.Lead(*primary_, view, [this] { OpenRing(); });
}

void Store::StepDown() {
  GiveRingUp();
  replicator_.Stop();
  ring_file_.reset();
  primary_.reset();
}

// ---------------------------------------------------------------------------------------------------------------- the ring

void Store::OpenRing() {
  const bramah::OpenOptions options{
      .create = bramah::Create::kIfMissing,
      // A new master of the cell may not know any more whom it told.
      .events = bramah::kLockRequested | bramah::kMasterChanged | bramah::kEventsLost,
      .on_event = [this](bramah::Event) { ring_wanted_ = true; },
  };
  Then(bramah::Handle::OpenAsync(session(), kRoot + "/Ring", options), [this, turn = turn_](absl::StatusOr<bramah::Handle> file) {
    if (turn != turn_) return;
    if (!file.ok()) return StepDown();
    ring_file_ = *std::move(file);
    LockRing();
  });
}

void Store::LockRing() {
  ring_wanted_ = false;
  Then(ring_file_->AcquireAsync({.shared = true, .timeout = absl::InfiniteDuration()}),
       [this, turn = turn_](absl::StatusOr<bramah::Lock> lock) {
    if (turn != turn_) return;
    if (!lock.ok()) return StepDown();
    ring_lock_ = *std::move(lock);
    Then(ring_file_->ReadAsync(), [this, turn](const absl::StatusOr<bramah::File>& file) {
      if (turn != turn_) return;
      if (!file.ok()) return StepDown();
      ring_ = FromFile<Ring>(file->contents);
      BeginHome();
    });
  });
}

void Store::GiveRingUp() {
  ++turn_;
  home_.End();
  ring_ = Ring();
  ring_lock_.reset();
}

void Store::BeginHome() {
  if (ring_.number() == 0) return;
  host().Tell(absl::StrCat("serves worker ", worker_, " in ring ", ring_.number()));
  home_.Begin(ring_, [this] { return serves(); });
}

// ---------------------------------------------------------------------------------------------------------------- questions

void Store::Asked(const Message& question) {
  if (question.records().empty() && question.kind() != Message::SETTLED) return;
  switch (question.kind()) {
    case Message::GET:
    case Message::PUT: {
      const std::string asker = question.from() + " " + std::to_string(question.id());
      return home_.Ask(question.kind(), question.records(0), asker, [this, question](const Record& record) {
        Message answer;
        *answer.add_records() = record;
        Answer(question, answer);
      });
    }
    case Message::FETCH: {
      if (!leads()) return;
      Message answer;
      *answer.add_records() = records_.Find(question.records(0).key());
      return Answer(question, answer);
    }
    case Message::STORE:
      return home_.Store(question);
    case Message::COPY:
      // From a former primary, who does not know that he is none.
      if (primary_.has_value()) return;
      for (const Record& record : question.records()) records_.Merge(record);
      return Answer(question);
    case Message::SETTLED:
      if (serves() && home_.Settled(question.ring())) Answer(question);
      return;
    default:
      return;
  }
}

}  // namespace gikv
