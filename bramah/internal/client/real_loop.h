// The library's own thread.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_REAL_LOOP_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_REAL_LOOP_H_

#include <sys/stat.h>

#include <atomic>
#include <functional>
#include <memory>
#include <thread>
#include <utility>

#include "asio/executor_work_guard.hpp"
#include "asio/io_context.hpp"
#include "bramah/internal/client/asio_loop.h"

namespace bramah {

class RealLoop : public AsioLoop {
 public:
  static absl::StatusOr<std::shared_ptr<Loop>> Get();
  // Whether this is its thread.
  static bool IsHere();

  void Post(std::function<void()> work) override;
  bool RunsAtOnce() const override { return IsHere() && !inherited(); }
  void Count(int sessions) override { sessions_ += sessions; }

 private:
  class Living;

  // A descriptor that tells whether the program has closed all of them, as a daemon does. Their numbers may be in use again.
  class Sentinel {
   public:
    Sentinel();  // Throws std::system_error.
    Sentinel(const Sentinel&) = delete;
    ~Sentinel();
    bool IsOpen() const;

   private:
    int fd_ = -1;
    struct stat file_ {};
  };

  RealLoop();
  ~RealLoop() override;
  static void Delete(RealLoop* loop);
  void Run();
  // Ends the thread once it has done what was posted. It does not wait for closed connections, whose peer may hang.
  void End();

  const Sentinel sentinel_;
  bool deletes_itself_ = false;  // when its thread ends; only that thread uses this
  bool has_ended_ = false;       // by End; only its thread uses this
  std::atomic<int> sessions_ = 0;
  asio::executor_work_guard<asio::io_context::executor_type> guard_;
  std::thread thread_;
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_REAL_LOOP_H_
