// NodeFollower: reports each time that a file or directory is created, written or removed. It lives on the library's thread.
//
// While the node does not exist, the nearest directory above it is watched, because its creation shows there first. Of a
// directory it reports all children at first, and then only those that have changed, as far as the master knows them [D-130].
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_RECIPES_NODE_FOLLOWER_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_RECIPES_NODE_FOLLOWER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "bramah/client.h"
#include "bramah/internal/client/session_link.h"

namespace bramah {

class NodeFollower : public std::enable_shared_from_this<NodeFollower> {
 public:
  // What is read: the contents, the children, or the contents with the state of the lock.
  enum class Subject : uint8_t { kFile, kDirectory, kLeader };
  // kNotFound: there is none now. Any other status is the last word.
  using Tell = SessionLink::Answered;

  // Begins to follow `name`, a whole path; `tell` is not called before this has returned.
  static std::shared_ptr<NodeFollower> Begin(const std::shared_ptr<SessionLink>& link, Subject subject, const std::string& name,
                                             Tell tell);
  NodeFollower(std::shared_ptr<SessionLink> link, Subject subject, std::string name, Tell tell)
      : link_(std::move(link)), subject_(subject), name_(std::move(name)), tell_(std::move(tell)) {}
  NodeFollower(const NodeFollower&) = delete;

  // Nothing is told any more.
  void End();
  // Its next read of a directory has all children.
  void ListAllNext() { lists_all_ = true; }
  // Reads and tells again, with all children.
  void Refresh() {
    ListAllNext();
    if (handle_ != 0 && watched_ == path_) Read();
  }
  // `listener` hears since when an event has waited for its read to be told, whenever that changes; kNever: none waits.
  void OnLag(std::function<void(Time)> listener) { lag_listener_ = std::move(listener); }

 private:
  // Finds the file, or the nearest directory above it, and watches that.
  void Search();
  void Open(const std::string& path);
  void OnOpened(const std::string& path, const OutcomeView& opened);
  void Watch(const std::string& path, uint64_t handle);
  void Close(uint64_t handle);
  void OnEvent(const CoreEvent& event);
  void Read();
  void TellLag();
  void OnRead(uint64_t handle, const OutcomeView& read);
  void OnListed(const v1::Outcome& listing);
  // A status other than kNotFound is the last word.
  void Say(const OutcomeView& found);

  const std::shared_ptr<SessionLink> link_;
  const Subject subject_;
  const std::string name_;
  std::string path_;     // within the cell
  Tell tell_;            // null: ended
  std::string watched_;  // where
  uint64_t handle_ = 0;  // there; 0: nowhere
  bool searching_ = false;
  bool reading_ = false;
  bool search_again_ = false;  // something has changed since the search that is under way began
  bool read_again_ = false;    // likewise
  bool missing_ = false;       // that there is none was said last
  bool lists_all_ = false;     // at the next read
  std::optional<uint64_t> listed_as_of_;  // the position up to which the changes of the children are known
  std::optional<v1::Outcome> torn_;       // a listing that waits for the changes since its first page
  int torn_listings_ = 0;                 // in a row
  std::function<void(Time)> lag_listener_;
  Time unread_since_ = kNever;   // of the oldest event since the latest read began
  Time reading_since_ = kNever;  // of the oldest event that the read under way answers
};

// Each passes what a NodeFollower tells on to `tell`, through `callbacks`.
NodeFollower::Tell TellingOfFile(const std::shared_ptr<Callbacks>& callbacks,
                                 std::function<void(const absl::StatusOr<File>&)> tell);
NodeFollower::Tell TellingOfDirectory(const std::shared_ptr<Callbacks>& callbacks,
                                      std::function<void(const absl::StatusOr<std::vector<Entry>>&)> tell);
NodeFollower::Tell TellingOfChanges(const std::shared_ptr<Callbacks>& callbacks,
                                    std::function<void(const absl::StatusOr<DirectoryChanges>&)> tell);
// Only what differs from the time before.
NodeFollower::Tell TellingOfLeader(const std::shared_ptr<Callbacks>& callbacks, std::string name,
                                   std::function<void(const absl::StatusOr<Leader>&)> tell);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_RECIPES_NODE_FOLLOWER_H_
