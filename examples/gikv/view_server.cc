#include "view_server.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/recipes.h"
#include "cell_map.h"

namespace gikv {
namespace {

constexpr int kLooksBetween = 5;  // a second
constexpr int kSecondsWithoutPrimary = 10;  // stores that lost their sessions are back by then

}  // namespace

// After a session was lost it goes on with the same worker, unless that was given up meanwhile.
void ViewServer::Opened() {
  serves_ = false;
  if (worker_ == 0) return Begin();
  Then(session().GetStatAsync(DirectoryOf(worker_)),
       [this](const absl::StatusOr<bramah::Stat>& stat) { absl::IsNotFound(stat.status()) ? Begin() : Join(); });
}

// Each worker has a number of its own, for ever: who comes later has none of its records.
void ViewServer::Begin() {
  Then(session().AddAsync(kRoot + "/Count/Workers", 1), [this](const absl::StatusOr<int64_t>& number) {
    if (!number.ok()) return Later([this] { Begin(); });
    worker_ = static_cast<int>(*number);
    Join();
  });
}

void ViewServer::Join() {
  Then(bramah::JoinAsync(session(), DirectoryOf(worker_), "ViewServer", Card()), [this](const absl::StatusOr<bramah::Handle>& file) {
    if (!file.ok()) return Later([this] { Join(); });
    host().Tell(absl::StrCat("is the view server of worker ", worker_));
    serves_ = true;
    looks_without_primary_ = 0;
  });
}

void ViewServer::Look() {
  if (!serves_ || ++looks_ % kLooksBetween != 0) return;
  launcher().keep_running(worker_);
  Watch();
}

void ViewServer::Watch() {
  Then(session().GetStatAsync(DirectoryOf(worker_) + "/ViewServer"), [this](const absl::StatusOr<bramah::Stat>& own) {
    if (absl::IsNotFound(own.status())) Renew();  // the master has cleaned up after the worker meanwhile
  });
  Then(session().GetStatAsync(DirectoryOf(worker_) + "/Primary"), [this](const absl::StatusOr<bramah::Stat>& stat) {
    if (!stat.ok()) return;
    looks_without_primary_ = stat->lock_holders > 0 ? 0 : looks_without_primary_ + 1;
    if (looks_without_primary_ > kSecondsWithoutPrimary) LookForHeirs();
  });
}

// If all who had the records are dead, nobody can be the primary any more. Then the worker is given up, and another one begun.
void ViewServer::LookForHeirs() {
  Then(session().ReadAsync(DirectoryOf(worker_) + "/Primary"), [this](const absl::StatusOr<bramah::File>& file) {
    if (!file.ok()) return;
    const View view = FromFile<View>(file->contents);
    if (view.members().empty()) return;  // it has no records yet: anybody can
    using Entries = const absl::StatusOr<std::vector<bramah::Entry>>&;
    Then(session().ListAsync(DirectoryOf(worker_) + "/Backup"), [this, view](Entries stores) {
      if (!stores.ok()) return;
      for (const bramah::Entry& store : *stores) {
        if (std::count(view.members().begin(), view.members().end(), store.name) > 0) return;
      }
      worker_ = 0;
      Renew();
    });
  });
}

}  // namespace gikv
