#include "net_real/transport/lookup.h"

#include <pthread.h>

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
  std::mutex mutex;
  // Guarded by mutex; a name has a thread while it is here.
  std::map<std::string, std::vector<std::shared_ptr<Question>>> waiting;
  AddressBook book;  // guarded by mutex

  // It is never destroyed, because threads may use it to the very end. The child of a fork has none of them, and the mutex may be
  // locked, so it starts afresh. Unlike the initialiser of a static variable, pthread_once survives a fork by another thread.
  static Desk& Get() {
    static Desk* desk = nullptr;
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, [] {
      desk = new Desk;
      pthread_atfork(nullptr, nullptr, [] { desk = new Desk; });
    });
    return *desk;
  }

  void Ask(const std::string& host, std::shared_ptr<Question> question) {
    const std::lock_guard lock(mutex);
    std::vector<std::shared_ptr<Question>>& same = waiting[host];
    same.push_back(std::move(question));
    if (same.size() > 1) return;
    std::thread([this, host] {
      const std::vector<asio::ip::address> found = AskSystem(host);
      std::vector<std::string> addresses(found.size());
      for (size_t i = 0; i < found.size(); ++i) addresses[i] = found[i].to_string();
      std::unique_lock taking(mutex);
      const auto questions = std::move(waiting.extract(host).mapped());
      book.Resolved(host, addresses);
      taking.unlock();
      for (const auto& asked : questions) asked->Tell(asked, found);
    }).detach();
  }
};

Lookup::Lookup(asio::io_context& io, const std::string& host, Answer answer) : question_(std::make_shared<Question>()) {
  question_->loop.emplace(io.get_executor());
  question_->answer = std::move(answer);
  Desk::Get().Ask(host, question_);
}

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
