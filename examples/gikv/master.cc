#include "master.h"

#include <algorithm>

#include "bramah/recipes.h"
#include "ring.h"

namespace gikv {
namespace {

constexpr int kLooksBetweenPolls = 10;  // two seconds, for what is work for the whole cell

}  // namespace

// ---------------------------------------------------------------------------------------------------------------- master or slave

void Master::Named() {
  map_.Follow();
  process_ = keeper().Join(kRoot + "/Master/Process", name(), Card());
  slave_ = keeper().Join(kRoot + "/Master/Slave", name(), Card());
  const auto elected = [this](const bramah::Leadership& lock) {
    master_ = lock.ok();
    ForgetWhoHasSettled();
    if (master_) host().Tell("is the master");
    if (master_) slave_.reset();
    if (!master_ && !slave_.has_value()) slave_ = keeper().Join(kRoot + "/Master/Slave", name(), Card());
  };
  candidate_ = keeper().Lead(kRoot + "/Master/Master", Card(), elected, {.parents = true});
}

void Master::Look() {
  if (!master_ || changes_) return;
  const bool polls = ++looks_ % kLooksBetweenPolls == 0;
  std::vector<int> wanted = Present();
  if (wanted.empty()) {
    if (polls) AskWhoHasAPrimary();
    wanted = Survivors();
  } else {
    without_primary_.clear();
  }
  const Ring& ring = map_.ring();
  const bool as_before = wanted == wanted_;  // several may come or go at a time
  wanted_ = wanted;
  if (!as_before || wanted.empty()) return;
  if (!std::equal(wanted.begin(), wanted.end(), ring.workers().begin(), ring.workers().end())) return ChangeRing();
  if (!IsSettled(ring)) return AskWhoHasSettled();
  if (polls) Clean();
}

// ---------------------------------------------------------------------------------------------------------------- questions of users

// The home answers whoever asked.
void Master::Asked(const Message& question) {
  if (question.records().empty() || (question.kind() != Message::GET && question.kind() != Message::PUT)) return;
  Message passed_on = question;
  passed_on.set_to(map_.PrimaryOf(map_.placement().Home(question.records(0).key())));
  if (!passed_on.to().empty()) Send(passed_on);
}

// ---------------------------------------------------------------------------------------------------------------- the ring

// A worker belongs to the ring from its first primary on, until its view server is gone.
std::vector<int> Master::Present() const {
  std::vector<int> present;
  for (const int worker : map_.workers()) {
    if (map_.HasViewServer(worker) && !map_.PrimaryOf(worker).empty()) present.push_back(worker);
  }
  return present;
}

// If no worker is present, those on the ring go on serving. When one of them cannot, all who can take its place.
std::vector<int> Master::Survivors() const {
  const auto& workers = map_.ring().workers();
  const auto dead = [this](int worker) { return without_primary_.contains(worker); };
  if (std::none_of(workers.begin(), workers.end(), dead)) return {workers.begin(), workers.end()};
  std::set<int> survivors = SourcesOf(map_.ring());
  std::erase_if(survivors, dead);
  return {survivors.begin(), survivors.end()};
}

void Master::AskWhoHasAPrimary() {
  for (const int worker : SourcesOf(map_.ring())) {
    Then(session().GetStatAsync(DirectoryOf(worker) + "/Primary"), [this, worker](const absl::StatusOr<bramah::Stat>& stat) {
      without_primary_.erase(worker);
      if (stat.ok() ? stat->lock_holders == 0 : absl::IsNotFound(stat.status())) without_primary_.insert(worker);
    });
  }
}

// Who has the lock of the ring alone knows that nobody serves meanwhile. Two masters could not do harm.
void Master::ChangeRing() {
  changes_ = true;
  const auto lock_of_ring = [this](absl::StatusOr<bramah::Lock> acquired) {
    if (!acquired.ok()) return static_cast<void>(changes_ = false);
    const auto lock = std::make_shared<bramah::Lock>(*std::move(acquired));
    Then(session().ReadAsync(kRoot + "/Ring"), [this, lock](const absl::StatusOr<bramah::File>& file) {
      if (!file.ok()) return static_cast<void>(changes_ = false);
      const Ring next = WithWorkers(FromFile<Ring>(file->contents), wanted_);
      host().Tell("begins ring " + ToFile(next));
      Then(lock->WriteAsync(ToFile(next)), [this, lock](const absl::Status&) { changes_ = false; });
    });
  };
  Then(session().AcquireAsync(kRoot + "/Ring", {.timeout = absl::Minutes(2)}), lock_of_ring);
}

void Master::AskWhoHasSettled() {
  const Ring& ring = map_.ring();
  if (asked_ring_ != ring.number()) {
    ForgetWhoHasSettled();
    asked_ring_ = ring.number();
    for (const int worker : SourcesOf(ring)) {
      Message question;
      question.set_kind(Message::SETTLED);
      question.set_ring(ring.number());
      const auto primary = [this, worker] { return map_.PrimaryOf(worker); };
      questions_.insert(Ask(question, primary, [this, worker](const Message&) { settled_.insert(worker); }));
    }
  }
  if (KnowEverything(ring, settled_)) Relax();
}

void Master::ForgetWhoHasSettled() {
  for (const uint64_t question : questions_) Forget(question);
  questions_.clear();
  settled_.clear();
  asked_ring_ = 0;
}

// Everything is where it belongs: nobody needs those who are leaving any more.
void Master::Relax() {
  changes_ = true;
  ForgetWhoHasSettled();
  const Ring next = Settled(map_.ring());
  host().Tell("has settled ring " + ToFile(next));
  Then(session().WriteAsync(kRoot + "/Ring", ToFile(next), {.generation = map_.ring_generation()}),
       [this](const absl::StatusOr<uint64_t>&) { changes_ = false; });
}

// What workers leave behind that have left the ring. Who has no primary yet is about to begin.
void Master::Clean() {
  for (const int worker : map_.workers()) {
    if (map_.HasViewServer(worker) || map_.PrimaryOf(worker).empty() || SourcesOf(map_.ring()).contains(worker)) continue;
    changes_ = true;
    return Then(session().AcquireAsync(DirectoryOf(worker) + "/Primary", {.timeout = absl::ZeroDuration()}),
                [this, worker](absl::StatusOr<bramah::Lock> lock) {
      if (!lock.ok()) return static_cast<void>(changes_ = false);
      Remove(worker, std::make_shared<bramah::Lock>(*std::move(lock)));
    });
  }
}

// Without its view a worker would count views from 1 again, and give out versions twice. So it must not have served in the present
// ring: the map may be behind, but the file is not, and nobody begins to serve while the master has the lock of the primary.
void Master::Remove(int worker, const std::shared_ptr<bramah::Lock>& primary) {
  Then(session().ReadAsync(kRoot + "/Ring"), [this, worker, primary](const absl::StatusOr<bramah::File>& file) {
    if (!file.ok() || SourcesOf(FromFile<Ring>(file->contents)).contains(worker)) return static_cast<void>(changes_ = false);
    const bramah::Pending<uint64_t> removal = bramah::RemoveTreeAsync(session(), DirectoryOf(worker), {.force = true});
    Then(removal, [this, primary](const absl::StatusOr<uint64_t>& removed) {
      changes_ = false;
      // A removal without an answer may yet happen, but not after the end of its session.
      if (absl::IsDeadlineExceeded(removed.status()) || absl::IsUnavailable(removed.status())) Renew();
    });
  });
}

}  // namespace gikv
