#include "net_real/transport/lookup.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <mutex>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>

#include "asio/executor_work_guard.hpp"
#include "asio/ip/tcp.hpp"
#include "asio/post.hpp"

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
  std::map<std::string, size_t> turns;  // guarded by mutex; how often each name was looked up

  static Desk& Get() {
    static Desk& desk = *new Desk;  // never destroyed: threads may use it to the very end
    return desk;
  }

  void Ask(const std::string& host, std::shared_ptr<Question> question) {
    const std::lock_guard lock(mutex);
    std::vector<std::shared_ptr<Question>>& same = waiting[host];
    same.push_back(std::move(question));
    if (same.size() > 1) return;
    std::thread([this, host] {
      std::vector<asio::ip::address> found = AskSystem(host);
      std::unique_lock taking(mutex);
      const auto questions = std::move(waiting.extract(host).mapped());
      const size_t turn = turns[host]++;
      taking.unlock();
      if (!found.empty()) std::rotate(found.begin(), found.begin() + static_cast<std::ptrdiff_t>(turn % found.size()), found.end());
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

Lookup::~Lookup() {
  const std::lock_guard lock(question_->mutex);
  question_->loop.reset();
  question_->answer = nullptr;
}

}  // namespace bramah::net_real
