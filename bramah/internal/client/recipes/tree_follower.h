// TreeFollower: keeps a TreeCopy up to date in one session. Lives on the library's thread.
//
// Each directory has a NodeFollower. A listing names the instance and the generation of each child in it, so only what has
// changed is read.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_RECIPES_TREE_FOLLOWER_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_RECIPES_TREE_FOLLOWER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "bramah/internal/client/recipes/node_follower.h"
#include "bramah/internal/client/recipes/tree_copy.h"

namespace bramah {

class TreeFollower : public std::enable_shared_from_this<TreeFollower> {
 public:
  using Failed = std::function<void(const absl::Status&)>;

  // `name`: the whole path of the top directory. `failed` hears once why it has stopped.
  TreeFollower(std::shared_ptr<SessionLink> link, std::string name, std::shared_ptr<TreeCopy> copy, Failed failed)
      : link_(std::move(link)), name_(std::move(name)), copy_(std::move(copy)), failed_(std::move(failed)) {}

  void Begin();
  void End();
  // See TreeCache::RecheckAcls.
  void RecheckAcls();

 private:
  using Version = std::pair<uint64_t, uint64_t>;  // instance and generation; later ones are greater
  struct Lag {
    Time since;
    size_t listings = 0;  // since then
  };

  std::string NameOf(const std::string& relative) const;
  void Follow(const std::string& directory);
  void OnListed(const std::string& directory, const OutcomeView& listing);
  // Whether a child that a read has found gone is still unaccounted for, after a list of changes with these names.
  bool AwaitsRemoval(const std::string& directory, const std::set<std::string>& listed);
  void OnLag(const std::string& directory, Time since);
  void RecheckNext();
  void OnRechecked(const std::string& directory, const OutcomeView& listing);
  // Starting over would only reach the limit again. The other directories stay followed, and one of these is retried at a time.
  void OnOutOfHandles(const std::string& directory, const absl::Status& status);
  void RetryUnopened();
  void OnChild(const std::string& name, const v1::ChildStat& child);
  void Read(const std::string& name);
  void OnRead(const std::string& name, Version asked_for, const absl::StatusOr<v1::Outcome>& read);
  // For a node that the principal may not read. A listing of changes would not name it when that is allowed again.
  void RetryAtNextListing(const std::string& name);
  // With everything below it.
  void Forget(const std::string& name);
  // Of the children of `directory`.
  void ForgetAllBut(const std::string& directory, const std::set<std::string>& there);
  void Fail(const absl::Status& status);
  // Something of that directory has arrived.
  void NoteProgress(const std::string& directory);
  void PublishLag();
  bool IsCaughtUp(const std::string& directory) const;

  const std::shared_ptr<SessionLink> link_;
  const std::string name_;
  const std::shared_ptr<TreeCopy> copy_;
  Failed failed_;                                                 // null: it has ended
  std::map<std::string, std::shared_ptr<NodeFollower>> directories_;  // "" is the top
  std::set<std::string> unlisted_;                                // of those
  std::map<std::string, std::set<std::string>> outdated_;         // of those: missing, or with listed children that have gone
  std::map<std::string, Lag> behind_;                             // of those: not caught up
  std::map<std::string, Time> changed_;                           // of those: since when an event has awaited its listing
  std::map<std::string, Version> wanted_;                         // by the latest listing, and not in the copy yet
  std::set<std::string> reading_;
  std::set<std::string> doubted_;   // nodes that are read again after their next listing, whatever their version
  std::set<std::string> unopened_;  // of `unlisted_`: the session had no handle left
  std::vector<std::string> to_recheck_;
  size_t rechecking_ = 0;  // listings in flight
  bool inherits_ = false;  // The copy had nodes from a former session.
  bool retries_ = false;   // RetryUnopened is scheduled
  bool loaded_ = false;
  size_t relistings_ = 0;  // that the load has waited for
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_RECIPES_TREE_FOLLOWER_H_
