// What the parts of a mirror share: its settings, the two sessions, and the way from a call to the next step.
#ifndef BRAMAH_SERVICES_MIRROR_TASK_H_
#define BRAMAH_SERVICES_MIRROR_TASK_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "bramah/client.h"
#include "core/api/path.h"

namespace bramah::mirror {

// What a mirror has done since its copy was equal last.
struct Tally {
  uint64_t read = 0;  // files
  uint64_t written = 0;
  uint64_t removed = 0;
  uint64_t left_out = 0;  // at present: nodes with another read ACL than the source's top, and copies of the target
};

struct Settings {
  GlobalName source;
  GlobalName target;                         // not a root
  bool adopt = false;                        // claims a target that is not empty, or is a copy of something else
  absl::Duration rescan = absl::Minutes(1);  // between two comparisons of the whole trees

  // All of these are set, and are called where the callbacks of both sessions run.
  std::function<void(absl::Duration, std::function<void()>)> after;
  std::function<absl::Time()> date;  // only for the status file
  std::function<void()> on_standby;  // another process mirrors, and this one waits for its place
  std::function<void(const Tally&)> on_equal;
  // The copy stays as it is for now. `refused`: only a person can change that.
  std::function<void(const absl::Status&, bool refused)> on_problem;
  // If set, nothing is written or locked, and each change is reported here instead.
  std::function<void(const char* change, const std::string& path)> dry_run = nullptr;
};

// A part of one attempt to mirror, which lasts until the first failure. When the task is destroyed, its calls come to nothing.
class Task {
 public:
  struct Shared {
    const Settings* settings;
    std::shared_ptr<Session> source;
    std::shared_ptr<Session> target;
    std::function<void(const absl::Status&, bool refused)> fail;  // may destroy the task
  };

  explicit Task(Shared shared) : shared_(std::move(shared)) {}
  Task(const Task&) = delete;
  Task& operator=(const Task&) = delete;

 protected:
  ~Task() = default;

  const Settings& settings() const { return *shared_.settings; }
  Session& source() const { return *shared_.source; }
  Session& target() const { return *shared_.target; }

  // The whole path of `name`, which is relative to the top: "a/b", or "" for the top itself.
  static std::string PathOf(const GlobalName& top, const std::string& name = "") {
    return FormatGlobalName(top.cell, name.empty() ? top.path : PathBelow(top.path, name));
  }

  void Fail(const absl::Status& status, bool refused = false) const { std::function(shared_.fail)(status, refused); }

  // `next`, for as long as the task lives.
  template <class Next>
  auto WhileAlive(Next next) const {
    return [alive = std::weak_ptr(alive_), next = std::move(next)](auto&&... result) {
      if (!alive.expired()) next(std::forward<decltype(result)>(result)...);
    };
  }

  // Goes on with the value of `call`, or fails.
  template <class T, class Next>
  void Await(Pending<T> call, Next next) const {
    call.Then(WhileAlive([this, next = std::move(next)](absl::StatusOr<T> result) {
      result.ok() ? next(*std::move(result)) : Fail(result.status());
    }));
  }

 private:
  const Shared shared_;
  const std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace bramah::mirror

#endif  // BRAMAH_SERVICES_MIRROR_TASK_H_
