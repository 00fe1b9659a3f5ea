// Session::ListLocks: the pages of GET_LOCKS, put together.
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/client.h"
#include "bramah/internal/client/asking.h"
#include "core/api/path.h"

namespace bramah {
namespace {

std::vector<LockParty> PartiesOf(const google::protobuf::RepeatedPtrField<v1::LockParty>& listed) {
  std::vector<LockParty> parties;
  for (const v1::LockParty& party : listed) {
    parties.push_back({.session = absl::StrCat(absl::Hex(party.session(), absl::kZeroPad16)),
                       .principal = party.principal(),
                       .shared = party.mode() == v1::SHARED,
                       .fence = party.generation(),
                       .permit = party.permit(),
                       .age = party.has_age_ns() ? std::optional(absl::Nanoseconds(party.age_ns())) : std::nullopt,
                       .address = party.address(),
                       .process_id = party.process_id()});
  }
  return parties;
}

struct LockListing {
  std::shared_ptr<SessionLink> link;
  std::string name;
  Deadline until;
  Pending<std::vector<LockInfo>>::Promise promise;
  v1::Command question;
  std::vector<LockInfo> locks = {};
};

// Paths are written with the cell's name as the caller wrote it.
void AskForLockPage(const std::shared_ptr<LockListing>& listing) {
  listing->link->Ask(listing->question, listing->name, listing->until, [listing](const OutcomeView& page) {
    if (!page.ok()) return listing->promise.Set(page.status());
    const std::string cell = ParseGlobalName(listing->name)->cell;
    for (const v1::LockStatus& lock : page->locks()) {
      listing->locks.push_back({FormatGlobalName(cell, lock.path()), lock.permits(), lock.holder_count(), lock.waiter_count(),
                                PartiesOf(lock.holders()), PartiesOf(lock.waiters()), absl::Nanoseconds(lock.delay_ns())});
      listing->question.set_after(lock.path());
    }
    const bool more = page->more() && !page->locks().empty() && !listing->promise.done();
    if (more) return AskForLockPage(listing);
    listing->promise.Set(std::move(listing->locks));
  });
}

}  // namespace

absl::StatusOr<std::vector<LockInfo>> Session::ListLocks(std::string_view path) {
  return Wait([&] { return ListLocksAsync(path); });
}

Pending<std::vector<LockInfo>> Session::ListLocksAsync(std::string_view path) {
  v1::Command question = CommandOf(v1::GET_LOCKS);
  if (const absl::Status status = Prepare(link_, path, &question); !status.ok())
    return Failed<std::vector<LockInfo>>(link_, status);
  const auto promise = PromiseOf<std::vector<LockInfo>>(link_);
  AskForLockPage(std::make_shared<LockListing>(LockListing{link_, std::string(path), link_->Until(), promise, question}));
  return Pending<std::vector<LockInfo>>(promise);
}

}  // namespace bramah
