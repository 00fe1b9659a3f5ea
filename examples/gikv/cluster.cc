#include "cluster.h"

#include <fcntl.h>
#include <unistd.h>

#include "absl/algorithm/container.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "bramah/recipes.h"
#include "cell_map.h"
#include "programs.h"
#include "progress.h"
#include "ring.h"

namespace gikv {
namespace {

constexpr int kMasters = 3;

absl::Status CheckOnRing(const absl::StatusOr<Ring>& ring, int worker) {
  if (!ring.ok() || absl::c_linear_search(ring->workers(), worker)) return ring.status();
  return absl::NotFoundError(
      absl::StrCat("there is no worker '", worker, "' on the ring, only ", absl::StrJoin(ring->workers(), ", ")));
}

std::string PrimaryIn(const View& view) { return view.members().empty() ? "none" : view.members(0); }

Report Took(const std::string& what, const absl::StatusOr<std::string>& time) {
  return time.ok() ? absl::StrCat(what, " after ", *time) : time;
}

}  // namespace

Cluster::Cluster() {
  int ends[2] = {-1, -1};
  if (pipe2(ends, O_CLOEXEC) == 0) {
    lifeline_ = ends[0];
    end_ = ends[1];
  }
}

Cluster::~Cluster() {
  close(end_);
  close(lifeline_);
}

// ---------------------------------------------------------------------------------------------------------------- the cell

absl::Status Cluster::Connect() {
  if (session_.has_value() && session_->state() != bramah::SessionState::kEnded) {
    const absl::Status asked = session_->GetStat(kRoot).status();
    if (!absl::IsDeadlineExceeded(asked) && !absl::IsUnavailable(asked)) return absl::OkStatus();
    return absl::UnavailableError("the cell does not answer; 'bramah status' in a shell shows its replicas");
  }
  absl::StatusOr<bramah::Session> session = bramah::Session::Open({.timeout = absl::Seconds(5)});
  if (!session.ok()) return session.status();
  session_ = *std::move(session);
  return absl::OkStatus();
}

absl::StatusOr<std::vector<std::string>> Cluster::NamesIn(const std::string& directory) {
  const absl::StatusOr<std::vector<bramah::Entry>> entries = session_->List(directory);
  std::vector<std::string> names;
  if (absl::IsNotFound(entries.status())) return names;
  if (!entries.ok()) return entries.status();
  for (const bramah::Entry& entry : *entries) names.push_back(entry.name);
  return names;
}

absl::StatusOr<std::string> Cluster::ContentsOf(const std::string& path) {
  const absl::StatusOr<bramah::File> file = session_->Read(path);
  if (absl::IsNotFound(file.status())) return "";
  if (!file.ok()) return file.status();
  return file->contents;
}

absl::StatusOr<bool> Cluster::IsLocked(const std::string& path) {
  const absl::StatusOr<bramah::Stat> stat = session_->GetStat(path);
  if (absl::IsNotFound(stat.status())) return false;
  if (!stat.ok()) return stat.status();
  return stat->lock_holders > 0;
}

absl::StatusOr<View> Cluster::ViewOf(int worker) {
  const absl::StatusOr<std::string> file = ContentsOf(DirectoryOf(worker) + "/Primary");
  if (!file.ok()) return file.status();
  return FromFile<View>(*file);
}

absl::StatusOr<std::string> Cluster::MasterName() {
  const absl::StatusOr<std::string> card = ContentsOf(kRoot + "/Master/Master");
  return card.ok() ? card->substr(0, card->find(' ')) : card;
}

// Workers keep their records without any master.
absl::StatusOr<bool> Cluster::Runs() {
  const absl::StatusOr<std::vector<std::string>> masters = NamesIn(kRoot + "/Master/Process");
  if (!masters.ok()) return masters.status();
  return masters->empty() ? IsLocked(kRoot + "/Ring") : true;
}

absl::StatusOr<Ring> Cluster::ReadRing() {
  if (const absl::Status there = Connect(); !there.ok()) return there;
  const absl::StatusOr<bool> runs = Runs();
  if (!runs.ok()) return runs.status();
  if (!*runs) return absl::NotFoundError("nothing is running yet; use start");
  const absl::StatusOr<std::string> file = ContentsOf(kRoot + "/Ring");
  if (!file.ok()) return file.status();
  return FromFile<Ring>(*file);
}

absl::StatusOr<bool> Cluster::IsComplete(int workers) {
  const absl::StatusOr<Ring> ring = ReadRing();
  if (absl::IsNotFound(ring.status())) return false;
  if (!ring.ok()) return ring.status();
  if (ring->workers_size() < workers || !IsSettled(*ring)) return false;
  for (const int worker : ring->workers()) {
    const absl::StatusOr<View> view = ViewOf(worker);
    if (!view.ok()) return view.status();
    if (view->members_size() < kStores) return false;
  }
  return true;
}

Report Cluster::List() {
  const absl::StatusOr<Ring> ring = ReadRing();
  if (!ring.ok()) return ring.status();
  const absl::StatusOr<std::string> master = MasterName();
  if (!master.ok()) return master.status();
  const absl::StatusOr<std::vector<std::string>> masters = NamesIn(kRoot + "/Master/Process");
  if (!masters.ok()) return masters.status();
  std::string lines = "master    " + (absl::c_linear_search(*masters, *master) ? *master : "none");
  for (const std::string& name : *masters) {
    if (name != *master) absl::StrAppend(&lines, "\nslave     ", name);
  }
  for (const int worker : SourcesOf(*ring)) {
    const absl::StatusOr<View> view = ViewOf(worker);
    if (!view.ok()) return view.status();
    const absl::StatusOr<bool> led = IsLocked(DirectoryOf(worker) + "/Primary");
    if (!led.ok()) return led.status();
    absl::StrAppend(&lines, "\nworker ", worker, absl::c_linear_search(ring->leaving(), worker) ? " leaves" : "", "  primary ",
                    *led ? absl::StrCat(PrimaryIn(*view), ", ", std::max(0, view->members_size() - 1), " backups") : "none");
  }
  return lines;
}

// ---------------------------------------------------------------------------------------------------------------- starting

absl::Status Cluster::Launch(const std::string& role) {
  if (StartProgram({"gikv", role}, lifeline_) != 0) return absl::OkStatus();
  return absl::ResourceExhaustedError("another process could not be started; end some others first");
}

// What the cell says of a former run, whose records were in memory.
absl::Status Cluster::Clear() {
  absl::Status ring = session_->Remove(kRoot + "/Ring");
  if (!ring.ok() && !absl::IsNotFound(ring)) return ring;
  const absl::StatusOr<std::vector<std::string>> workers = NamesIn(kRoot + "/Worker");
  if (!workers.ok()) return workers.status();
  for (const std::string& worker : *workers) {
    const std::string directory = absl::StrCat(kRoot, "/Worker/", worker);
    const absl::StatusOr<uint64_t> removed = bramah::RemoveTree(*session_, directory, {.force = true});
    if (!removed.ok()) return removed.status();
  }
  return absl::OkStatus();
}

// Under a lock: of two prompts that find nothing running, one would clear away what the other has just begun.
Report Cluster::Start(int workers) {
  if (const absl::Status there = Connect(); !there.ok()) return there;
  const absl::StatusOr<bramah::Handle> root =
      bramah::Handle::Open(*session_, kRoot, {.create = bramah::Create::kIfMissing, .directory = true});
  if (!root.ok()) return root.status();
  const absl::StatusOr<bramah::Lock> lock = session_->Acquire(kRoot + "/Start", {.timeout = absl::Seconds(30)});
  if (!lock.ok()) return lock.status();
  const absl::StatusOr<bool> runs = Runs();
  if (!runs.ok()) return runs.status();
  if (*runs)
    return absl::AlreadyExistsError("GIKV is already running, or was a moment ago; add -m adds a master, add -v a worker");
  if (const absl::Status cleared = Clear(); !cleared.ok()) return cleared;
  for (int i = 0; i < kMasters + workers; ++i) {
    if (const absl::Status launched = Launch(i < kMasters ? "master" : "view-server"); !launched.ok()) return launched;
  }
  return Took(absl::StrCat(workers, workers == 1 ? " worker serves" : " workers serve"),
              WaitFor("the workers", [&] { return IsComplete(workers); }));
}

Report Cluster::AddMaster() {
  if (const absl::StatusOr<Ring> ring = ReadRing(); !ring.ok()) return ring.status();
  const absl::StatusOr<std::vector<std::string>> before = NamesIn(kRoot + "/Master/Process");
  if (!before.ok()) return before.status();
  if (const absl::Status launched = Launch("master"); !launched.ok()) return launched;
  return Took("another master is there", WaitFor("the master", [&]() -> absl::StatusOr<bool> {
    const absl::StatusOr<std::vector<std::string>> now = NamesIn(kRoot + "/Master/Process");
    if (!now.ok()) return now.status();
    return !absl::c_includes(*before, *now);
  }));
}

Report Cluster::AddWorker() {
  const absl::StatusOr<Ring> before = ReadRing();
  if (!before.ok()) return before.status();
  if (const absl::Status launched = Launch("view-server"); !launched.ok()) return launched;
  int added = 0;
  const absl::StatusOr<std::string> time = WaitFor("the worker", [&]() -> absl::StatusOr<bool> {
    const absl::StatusOr<Ring> now = ReadRing();
    if (!now.ok()) return now.status();
    for (const int worker : now->workers()) {
      if (!SourcesOf(*before).contains(worker)) added = worker;
    }
    return added != 0;
  });
  return Took(absl::StrCat("worker ", added, " is on the ring"), time);
}

// ---------------------------------------------------------------------------------------------------------------- killing

absl::Status Cluster::Kill(const std::string& path, const std::string& who) {
  const absl::StatusOr<std::string> card = ContentsOf(path);
  if (!card.ok()) return card.status();
  pid_t pid = 0;
  if (absl::SimpleAtoi(card->substr(card->find(' ') + 1), &pid) && KillProgram(pid)) return absl::OkStatus();
  return absl::NotFoundError(
      absl::StrCat(who, " is already dead, or was not started by this program; ls shows the current state"));
}

Report Cluster::KillMaster() {
  if (const absl::StatusOr<Ring> ring = ReadRing(); !ring.ok()) return ring.status();
  const absl::StatusOr<std::vector<std::string>> masters = NamesIn(kRoot + "/Master/Process");
  if (!masters.ok()) return masters.status();
  if (masters->size() < 2) return absl::FailedPreconditionError("no slave is left to take over; add -m adds one first");
  const absl::StatusOr<std::string> former = MasterName();
  if (!former.ok()) return former.status();
  if (const absl::Status killed = Kill(kRoot + "/Master/Process/" + *former, "the master"); !killed.ok()) return killed;
  absl::StatusOr<std::string> next;
  const absl::StatusOr<std::string> time = WaitFor("another master", [&]() -> absl::StatusOr<bool> {
    next = MasterName();
    if (!next.ok()) return next.status();
    return *next != *former;
  });
  return Took(absl::StrCat(*former, " was killed; ", next.value_or(""), " is the master"), time);
}

Report Cluster::KillPrimary(int worker) {
  if (const absl::Status known = CheckOnRing(ReadRing(), worker); !known.ok()) return known;
  absl::StatusOr<View> view = ViewOf(worker);
  if (!view.ok()) return view.status();
  if (view->members_size() < 2) return absl::FailedPreconditionError("no backup can take over yet; ls shows when there is one");
  const std::string former = PrimaryIn(*view);
  if (const absl::Status killed = Kill(DirectoryOf(worker) + "/Backup/" + former, "the primary"); !killed.ok()) return killed;
  const absl::StatusOr<std::string> time = WaitFor("another primary", [&]() -> absl::StatusOr<bool> {
    view = ViewOf(worker);
    if (!view.ok()) return view.status();
    return PrimaryIn(*view) != former;
  });
  return Took(absl::StrCat(former, " was killed; ", PrimaryIn(view.value_or(View())), " is the primary"), time);
}

Report Cluster::KillViewServer(int worker) {
  const absl::StatusOr<Ring> ring = ReadRing();
  if (const absl::Status known = CheckOnRing(ring, worker); !known.ok()) return known;
  if (ring->workers_size() == 1) return absl::FailedPreconditionError("this is the last worker; add -v adds another one first");
  if (const absl::Status killed = Kill(DirectoryOf(worker) + "/ViewServer", "the view server"); !killed.ok()) return killed;
  const absl::StatusOr<std::string> time = WaitFor("the others to have its records", [&]() -> absl::StatusOr<bool> {
    const absl::StatusOr<Ring> now = ReadRing();
    if (!now.ok()) return now.status();
    return !SourcesOf(*now).contains(worker);
  });
  return Took(absl::StrCat("worker ", worker, " is gone, and the others have its records,"), time);
}

// Nobody may serve meanwhile, as with any change of the ring.
Report Cluster::Forget(int worker) {
  const auto check_dead = [&](const absl::StatusOr<Ring>& ring) {
    if (!ring.ok()) return ring.status();
    const absl::StatusOr<bool> led = IsLocked(DirectoryOf(worker) + "/Primary");
    if (!led.ok() || (!*led && absl::c_linear_search(ring->leaving(), worker))) return led.status();
    return absl::FailedPreconditionError("only a worker that is leaving and has no primary can be forgotten; ls shows them");
  };
  if (const absl::Status dead = check_dead(ReadRing()); !dead.ok()) return dead;
  absl::StatusOr<bramah::Lock> lock = session_->Acquire(kRoot + "/Ring", {.timeout = absl::Seconds(30)});
  if (!lock.ok()) return lock.status();
  const absl::StatusOr<Ring> ring = ReadRing();
  if (const absl::Status dead = check_dead(ring); !dead.ok()) return dead;
  if (const absl::Status written = lock->Write(ToFile(Forgetting(*ring, worker))); !written.ok()) return written;
  return absl::StrCat("worker ", worker, " is forgotten");
}

}  // namespace gikv
