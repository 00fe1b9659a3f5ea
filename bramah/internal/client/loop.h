// Loop: where the sessions of a process live: one thread, its clock, and its connections to cells.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_LOOP_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_LOOP_H_

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "bramah/pending.h"
#include "core/base/time.h"
#include "core/client/client.h"
#include "core/wire/wire.pb.h"
#include "net_real/client.h"

namespace bramah {

class Loop {
 public:
  // Of this process: the library's own, whose thread begins with the first session and ends with the last; whoever holds it last may be
  // on any thread. Where a simulated process runs: its own. kResourceExhausted if the thread cannot be started.
  static absl::StatusOr<std::shared_ptr<Loop>> Get();
  // Instead of the library's own, as long as it lives and on this thread only.
  class Instead {
   public:
    explicit Instead(std::shared_ptr<Loop> loop);
    Instead(const Instead&) = delete;
    ~Instead();

   private:
    std::shared_ptr<Loop> former_;
  };

  Loop() = default;
  Loop(const Loop&) = delete;
  virtual ~Loop() = default;

  // ---- any thread
  // This is the child of a fork, in which its thread does not exist: nothing that is posted runs.
  bool inherited() const { return process_ != ProcessNumber(); }
  virtual void Post(std::function<void()> work) = 0;
  // The same, but who is on its thread need not wait for his turn.
  void Do(std::function<void()> work) {
    if (RunsAtOnce()) return work();
    Post(std::move(work));
  }
  // Like Post, for work that may begin a change. No cache hit on a caller's thread overtakes it [D-105].
  void PostBeforeReads(std::function<void()> work);
  // Whether such work has not yet ended.
  bool delays_reads() const { return *before_reads_ > 0; }
  // Whether Do would run its work before it returns.
  virtual bool RunsAtOnce() const { return false; }
  // Returns what runs the callbacks of a session whose Options::executor is `program`.
  virtual Executor ExecutorFor(Executor program) const { return program; }
  virtual Time Now() const = 0;
  // The program has so many more sessions in its hands. When it ends while there are none, the thread ends first: it may still wait
  // for a cell that does not answer.
  virtual void Count(int sessions) = 0;

  // The record of the cell that `options` name [D-100]. All who pass the same name and endpoints share it, for as long as one
  // of them keeps it. Use it only on the loop's thread.
  std::shared_ptr<v1::CellRecord> RecordOf(const net_real::ClientOptions& options);

  // ---- on its thread
  class Alarm {
   public:
    virtual ~Alarm() = default;
    // Calls `work` at `at`, instead of what it was set to before.
    virtual void Set(Time at, std::function<void()> work) = 0;
    virtual void Cancel() = 0;
  };
  virtual std::unique_ptr<Alarm> MakeAlarm() = 0;
  class Client {
   public:
    virtual ~Client() = default;
    virtual void Start(const v1::Command& command, std::function<void(const v1::Outcome&)> answer) = 0;
    virtual const client::ClientView& view() const = 0;
    // The name of the cell that has answered; empty: any name is right.
    virtual std::string cell() const { return ""; }
  };
  virtual std::unique_ptr<Client> MakeClient(net_real::ClientOptions options) = 0;

 private:
  const int process_ = ProcessNumber();
  const std::shared_ptr<std::atomic<size_t>> before_reads_ = std::make_shared<std::atomic<size_t>>(0);  // work may end the loop
  std::mutex records_mutex_;
  std::map<std::vector<std::string>, std::weak_ptr<v1::CellRecord>> records_;
};

// For the calls of a session on `loop`; they do not keep it alive.
std::shared_ptr<const CallThreads> ThreadsOf(const std::shared_ptr<Loop>& loop, Executor program);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_LOOP_H_
