// Follower: tells of a file or directory whenever it is another one than before: made, written, removed. Lives on the library's thread.
//
// While there is none, the nearest directory above it is watched: there its making shows first.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_FOLLOWER_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_FOLLOWER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "bramah/client.h"
#include "bramah/internal/client/session_link.h"

namespace bramah {

class Follower : public std::enable_shared_from_this<Follower> {
 public:
  using Tell = SessionLink::Answered;

  // Tells the answer to `question`, GET_CONTENTS or READ_DIR. `path` is that within the cell, `name` the whole one.
  Follower(std::shared_ptr<SessionLink> link, v1::CommandKind question, std::string path, std::string name, Tell tell)
      : link_(std::move(link)), question_(question), path_(std::move(path)), name_(std::move(name)), tell_(std::move(tell)) {}
  Follower(const Follower&) = delete;

  void Begin() { Search(); }
  // From any thread: nothing is told any more.
  void Stop();

 private:
  void End();
  // Finds the file, or the nearest directory above it, and watches that.
  void Search();
  void Open(const std::string& path);
  void OnOpened(const std::string& path, const absl::StatusOr<v1::Outcome>& opened);
  void Watch(const std::string& path, uint64_t handle);
  void Close(uint64_t handle);
  void OnEvent(const CoreEvent& event);
  void Read();
  void OnRead(uint64_t handle, const absl::StatusOr<v1::Outcome>& read);
  // A status other than kNotFound is the last word.
  void Say(const absl::StatusOr<v1::Outcome>& found);

  const std::shared_ptr<SessionLink> link_;
  const v1::CommandKind question_;
  const std::string path_;
  const std::string name_;
  Tell tell_;              // null: ended
  std::string watched_;    // where
  uint64_t handle_ = 0;    // there; 0: nowhere
  bool searching_ = false;
  bool reading_ = false;
  bool changed_ = false;   // since what is under way began
  bool missing_ = false;   // that there is none was said last
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_FOLLOWER_H_
