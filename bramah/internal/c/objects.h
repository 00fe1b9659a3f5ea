// The objects that calls of the C interface own.
#ifndef BRAMAH_BRAMAH_INTERNAL_C_OBJECTS_H_
#define BRAMAH_BRAMAH_INTERNAL_C_OBJECTS_H_

#include <atomic>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "bramah/internal/c/call.h"
#include "bramah/session_keeper.h"

namespace bramah::c {

// The latest value of a watch, and the calls that wait for a newer one. It is thread-safe.
class LatestValue {
 public:
  // Does nothing after the `last` value.
  void Set(Outcome value, bool last);
  // Makes it the last value that the program has stopped the watch.
  void Stop();
  bramah_call* Next(uint64_t after);

 private:
  struct Reader {
    std::weak_ptr<Call> call;
    uint64_t after = 0;
  };
  void ServeReaders();

  std::mutex mutex_;
  std::shared_ptr<const Outcome> value_;
  std::vector<Reader> readers_;
};

}  // namespace bramah::c

// The destructors of Session and SessionKeeper wait for the cell, so these two leave them to the library's thread.
struct bramah_session : bramah::c::OfProcess {
  bramah_session(std::shared_ptr<bramah::Session> its_session, bool of_keeper)
      : session(std::move(its_session)), kept(of_keeper) {}
  bramah_session(const bramah_session&) = delete;
  ~bramah_session();
  // A change that begins while this is false certainly has no effect.
  bool can_send() const { return session->state() != bramah::SessionState::kEnded; }

  std::shared_ptr<bramah::Session> session;
  const bool kept;  // A keeper decides when it ends.
};

struct bramah_keeper : bramah::c::OfProcess {
  explicit bramah_keeper(bramah::SessionKeeper started) : keeper(std::make_shared<bramah::SessionKeeper>(std::move(started))) {}
  bramah_keeper(const bramah_keeper&) = delete;
  ~bramah_keeper();
  // A keeper that ends tells its subscriptions nothing, so it stops their values itself.
  void Adopt(const std::shared_ptr<bramah::c::LatestValue>& value);
  void StopWatches();

  std::shared_ptr<bramah::SessionKeeper> keeper;

 private:
  std::mutex mutex_;
  std::vector<std::weak_ptr<bramah::c::LatestValue>> watches_;
  bool stopped_ = false;
};

struct bramah_lock : bramah::c::OfProcess {
  explicit bramah_lock(bramah::Lock acquired) : lock(std::move(acquired)) {}

  bramah::Lock lock;
};

struct bramah_member : bramah::c::OfProcess {
  explicit bramah_member(bramah::Handle joined) : file(std::move(joined)) {}
  bramah_member(const bramah_member&) = delete;
  ~bramah_member();

  bramah::Handle file;
  std::atomic<bool> left = false;
};

struct bramah_watch : bramah::c::OfProcess {
  bramah_watch(std::shared_ptr<bramah::c::LatestValue> value, bramah::Subscription subscription)
      : latest(std::move(value)), subscription_(std::move(subscription)) {}
  bramah_watch(const bramah_watch&) = delete;
  ~bramah_watch() { Stop(); }
  void Stop();

  const std::shared_ptr<bramah::c::LatestValue> latest;

 private:
  std::optional<bramah::Subscription> subscription_;
  std::atomic<bool> stopped_ = false;
};

#endif  // BRAMAH_BRAMAH_INTERNAL_C_OBJECTS_H_
