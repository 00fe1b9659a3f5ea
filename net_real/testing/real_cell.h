// RealCell: a cell whose replicas run on threads of this process, over loopback.
#ifndef BRAMAH_NET_REAL_TESTING_REAL_CELL_H_
#define BRAMAH_NET_REAL_TESTING_REAL_CELL_H_

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "asio/executor_work_guard.hpp"
#include "asio/io_context.hpp"
#include "asio/ip/tcp.hpp"
#include "gtest/gtest.h"
#include "net_real/base/clock.h"
#include "net_real/query/status.h"
#include "net_real/server.h"
#include "net_real/testing/test_deadline.h"

namespace bramah::net_real {

class RealCell : public testing::Test {
 protected:
  // `tell` says what is special about each replica, whose id is set.
  void Start(uint32_t replicas, const std::function<void(ServerOptions&)>& tell) {
    std::map<uint32_t, std::string> members;
    for (uint32_t id = 1; id <= replicas; ++id) endpoints_.push_back(members[id] = TakePort());
    for (const auto& [id, endpoint] : members) {
      ServerOptions& options = options_[id];
      options.members = members;
      options.id = id;
      options.directory = testing::TempDir() + "/replica-" + std::to_string(id) + "-" + std::to_string(Now());
      options.election_min = kSecond;  // so that a busy machine does not depose the master
      tell(options);
      ASSERT_NO_FATAL_FAILURE(StartAgain(id));
    }
    ASSERT_TRUE(Until([this] { return Master() != 0; }));
  }

  // After Stop, with what options(id) says now.
  void StartAgain(uint32_t id) {
    replicas_[id] = std::make_unique<Replica>(options_.at(id));
    Replica& replica = *replicas_[id];
    const auto failure = replica.server.Prepare();
    ASSERT_FALSE(failure.has_value()) << failure->cause;
    replica.thread = std::thread([&replica] { replica.server.Run(); });
  }

  void Stop(uint32_t id) {
    replicas_.at(id)->server.RequestStop();
    replicas_.at(id)->thread.join();
    replicas_.erase(id);
  }

  void TearDown() override {
    while (!replicas_.empty()) Stop(replicas_.begin()->first);
  }

  // The replica that serves; 0: none does.
  uint32_t Master() const {
    for (const ReplicaStatus& status : AskStatus(endpoints_, kSecond, tls_)) {
      if (status.reachable && status.reply.phase() == "serving") return status.reply.member();
    }
    return 0;
  }

  // Whether `done` held at some time; it need not hold any more.
  [[nodiscard]] bool Until(const std::function<bool()>& done) {
    const Time deadline = Now() + kDeadline;
    while (!done()) {
      if (Now() >= deadline) return false;
      const auto work = asio::make_work_guard(io_);  // An idle loop would return at once, and `done` would take a whole core.
      io_.restart();
      io_.run_for(std::chrono::milliseconds(20));
    }
    return true;
  }

  ServerOptions& options(uint32_t id) { return options_.at(id); }

  asio::io_context io_{1};
  std::vector<std::string> endpoints_;
  std::shared_ptr<TlsDirectory> tls_;  // of who asks for the master; null: nothing is encrypted

 private:
  struct Replica {
    explicit Replica(const ServerOptions& options) : server(options) {}
    RealServer server;
    std::thread thread;
  };

  // A port that nobody else is given while this test runs: a socket that is bound and does not listen leaves it to the replica.
  std::string TakePort() {
    asio::ip::tcp::acceptor& port = ports_.emplace_back(io_, asio::ip::tcp::v4());
    port.set_option(asio::ip::tcp::acceptor::reuse_address(true));
    port.bind({asio::ip::address_v4::loopback(), 0});
    return "127.0.0.1:" + std::to_string(port.local_endpoint().port());
  }

  std::vector<asio::ip::tcp::acceptor> ports_;
  std::map<uint32_t, ServerOptions> options_;
  std::map<uint32_t, std::unique_ptr<Replica>> replicas_;
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TESTING_REAL_CELL_H_
