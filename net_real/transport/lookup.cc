#include "net_real/transport/lookup.h"

#include <pthread.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>

#include "asio/executor_work_guard.hpp"
#include "asio/ip/tcp.hpp"
#include "asio/post.hpp"
#include "net_real/base/clock.h"

namespace bramah::net_real {
namespace {

constexpr Duration kForkPatience = 250 * kMillisecond;

std::vector<asio::ip::address> AskSystem(const std::string& host) {
  asio::io_context io(1);
  asio::ip::tcp::resolver resolver(io);
  std::error_code error;
  std::vector<asio::ip::address> found;
  // Without the flag that leaves out what no interface has: loopback alone is enough for a cell.
  for (const auto& entry : resolver.resolve(host, "", asio::ip::resolver_base::flags(), error)) {
    found.push_back(entry.endpoint().address());
  }
  return found;
}

}  // namespace

struct Lookup::Question {
  using Work = asio::executor_work_guard<asio::io_context::executor_type>;

  std::mutex mutex;
  std::optional<Work> loop;  // guarded by mutex; keeps the loop running; none: called off or answered
  Answer answer;             // used on the loop's thread only

  void Tell(std::shared_ptr<Question> self, const std::vector<asio::ip::address>& found) {
    const std::lock_guard lock(mutex);
    if (!loop.has_value()) return;
    asio::post(loop->get_executor(), [self = std::move(self), found] {
      if (self->answer != nullptr) std::exchange(self->answer, nullptr)(found);
    });
    loop.reset();
  }
};

struct Lookup::Desk {
  struct Worker {
    Time began = 0;
    std::shared_ptr<std::atomic<pid_t>> thread;  // 0 until it runs
  };

  std::mutex gate;              // a fork holds it, so that no look-up begins meanwhile
  std::vector<Worker> workers;  // guarded by gate; the recent ones
  std::mutex mutex;
  // Guarded by mutex; a name has a thread while it is here.
  std::map<std::string, std::vector<std::shared_ptr<Question>>> waiting;
  AddressBook book;                        // guarded by mutex
  std::atomic<bool> lacks_thread = false;  // for the latest look-up

  // It is never destroyed, because threads may use it to the very end. The child of a fork has none of them, and the mutex may be
  // locked, so it starts afresh.
  static Desk& Get() {
    static Desk* desk = [] {
      pthread_atfork([] { desk->PrepareFork(); }, [] { desk->gate.unlock(); }, [] { desk = new Desk; });
      return new Desk;
    }();
    return *desk;
  }
  // A fork does not run handlers that another thread registers meanwhile, so that is done when the program is loaded.
  static const Desk& first;

  // A look-up takes locks of the C library up to the end of its thread, and a child would inherit them locked. One that has
  // lasted for kForkPatience is waiting for the network, and holds none.
  static bool MayHoldLocks(const Worker& worker) {
    return Now() - worker.began < kForkPatience && (*worker.thread == 0 || tgkill(getpid(), *worker.thread, 0) == 0);
  }

  void PrepareFork() {
    gate.lock();
    while (std::ranges::any_of(workers, MayHoldLocks)) std::this_thread::sleep_for(std::chrono::microseconds(100));
  }

  void Ask(const std::string& host, std::shared_ptr<Question> question) {
    const std::lock_guard open(gate);
    std::erase_if(workers, std::not_fn(MayHoldLocks));
    std::unique_lock lock(mutex);
    std::vector<std::shared_ptr<Question>>& same = waiting[host];
    same.push_back(std::move(question));
    if (same.size() > 1) return;
    lock.unlock();
    const auto thread = std::make_shared<std::atomic<pid_t>>(0);
    try {
      std::thread([this, host, thread] {
        *thread = gettid();
        Answer(host, AskSystem(host));
      }).detach();
      workers.push_back({Now(), thread});
      lacks_thread = false;
    } catch (const std::system_error&) {
      lacks_thread = true;
      Answer(host, {});
    }
  }

  void Answer(const std::string& host, const std::vector<asio::ip::address>& found) {
    std::vector<std::string> addresses(found.size());
    for (size_t i = 0; i < found.size(); ++i) addresses[i] = found[i].to_string();
    std::unique_lock lock(mutex);
    const auto questions = std::move(waiting.extract(host).mapped());
    book.Resolved(host, addresses);
    lock.unlock();
    for (const auto& asked : questions) asked->Tell(asked, found);
  }
};

const Lookup::Desk& Lookup::Desk::first = Get();

Lookup::Lookup(asio::io_context& io, const std::string& host, Answer answer) : question_(std::make_shared<Question>()) {
  question_->loop.emplace(io.get_executor());
  question_->answer = std::move(answer);
  Desk::Get().Ask(host, question_);
}

bool Lookup::LacksThread() { return Desk::Get().lacks_thread; }

bool Lookup::IsPending(const std::string& host) {
  const std::lock_guard lock(Desk::Get().mutex);
  return Desk::Get().waiting.contains(host);
}

Duration Lookup::Patience(const std::string& host) {
  const std::lock_guard lock(Desk::Get().mutex);
  return Desk::Get().book.Patience(host);
}

std::vector<asio::ip::address> Lookup::Choose(const std::string& host) {
  const std::lock_guard lock(Desk::Get().mutex);
  std::vector<asio::ip::address> chosen;
  std::error_code ignored;  // each is the text of an address
  for (const std::string& address : Desk::Get().book.Choose(host)) chosen.push_back(asio::ip::make_address(address, ignored));
  return chosen;
}

std::vector<std::string> Lookup::Latest(const std::string& host) {
  const std::lock_guard lock(Desk::Get().mutex);
  return Desk::Get().book.Latest(host);
}

void Lookup::Reached(const std::string& host, const asio::ip::address& address, const v1::Hello& peer) {
  const std::lock_guard lock(Desk::Get().mutex);
  Desk::Get().book.Reached(Now(), host, address.to_string(), peer);
}

Lookup::~Lookup() {
  const std::lock_guard lock(question_->mutex);
  question_->loop.reset();
  question_->answer = nullptr;
}

}  // namespace bramah::net_real
