// AsioLoop: sessions on an io_context that one thread runs.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_ASIO_LOOP_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_ASIO_LOOP_H_

#include <functional>
#include <memory>
#include <utility>

#include "asio/io_context.hpp"
#include "bramah/internal/client/loop.h"

namespace bramah {

class AsioLoop : public Loop {
 public:
  // With Loop::Instead, the thread that runs `io` is the library's. All sessions have to be abandoned before `io` is destroyed.
  explicit AsioLoop(std::shared_ptr<asio::io_context> io) : io_(std::move(io)) {}

  void Post(std::function<void()> work) override;
  bool RunsAtOnce() const override { return true; }
  Time Now() const override;
  void Count(int /*sessions*/) override {}
  std::unique_ptr<Alarm> MakeAlarm() override;
  std::unique_ptr<Client> MakeClient(net_real::ClientOptions options) override;

 protected:
  asio::io_context& io() const { return *io_; }

 private:
  const std::shared_ptr<asio::io_context> io_;
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_ASIO_LOOP_H_
