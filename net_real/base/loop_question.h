// LoopQuestion: asks a thread that runs an io_context something, and waits for the answer with a bound.
#ifndef BRAMAH_NET_REAL_BASE_LOOP_QUESTION_H_
#define BRAMAH_NET_REAL_BASE_LOOP_QUESTION_H_

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <utility>

#include "asio/io_context.hpp"
#include "asio/post.hpp"
#include "core/base/time.h"

namespace bramah::net_real {

template <class T>
class LoopQuestion {
 public:
  // `answer` is called on the loop's thread. This object lives until the loop runs no more.
  LoopQuestion(asio::io_context& io, std::function<T()> answer) : io_(io), answer_(std::move(answer)) {}

  // From any thread but the loop's. However many ask a loop that does not answer, one question waits there.
  std::optional<T> Ask(Duration patience) {
    std::unique_lock<std::mutex> lock(mutex_);
    if (!std::exchange(asked_, true)) asio::post(io_, [this] { Answer(); });
    const uint64_t before = answers_;
    const bool answered = told_.wait_for(lock, std::chrono::nanoseconds(patience), [&] { return answers_ != before; });
    return answered ? std::optional<T>(latest_) : std::nullopt;
  }

 private:
  void Answer() {
    T answer = answer_();
    const std::lock_guard<std::mutex> lock(mutex_);
    latest_ = std::move(answer);
    asked_ = false;
    ++answers_;
    told_.notify_all();
  }

  asio::io_context& io_;
  const std::function<T()> answer_;
  std::mutex mutex_;
  std::condition_variable told_;
  bool asked_ = false;  // guarded by mutex_, as are the next
  uint64_t answers_ = 0;
  T latest_{};
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_BASE_LOOP_QUESTION_H_
