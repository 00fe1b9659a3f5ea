#include "bramah/internal/client/asio_loop.h"

#include <string>

#include "asio/post.hpp"
#include "net_real/base/clock.h"

namespace bramah {
namespace {

class RealAlarm : public Loop::Alarm {
 public:
  explicit RealAlarm(asio::io_context& io) : timer_(io) {}
  void Set(Time at, std::function<void()> work) override {
    timer_.expires_at(net_real::ToTimePoint(at));
    timer_.async_wait([work = std::move(work)](std::error_code cancelled) {
      if (!cancelled) work();
    });
  }
  void Cancel() override { timer_.cancel(); }

 private:
  net_real::BootTimer timer_;
};

class RealLoopClient : public Loop::Client {
 public:
  RealLoopClient(asio::io_context& io, net_real::ClientOptions options) : client_(io, std::move(options)) {}
  void Start(const v1::Command& command, std::function<void(const v1::Outcome&)> answer) override {
    client_.Start(command, std::move(answer));
  }
  const client::ClientView& view() const override { return client_.view(); }
  std::string cell() const override { return client_.peer_cell(); }

 private:
  net_real::RealClient client_;
};

}  // namespace

void AsioLoop::Post(std::function<void()> work) { asio::post(*io_, std::move(work)); }
Time AsioLoop::Now() const { return net_real::Now(); }
std::unique_ptr<Loop::Alarm> AsioLoop::MakeAlarm() { return std::make_unique<RealAlarm>(*io_); }
std::unique_ptr<Loop::Client> AsioLoop::MakeClient(net_real::ClientOptions options) {
  return std::make_unique<RealLoopClient>(*io_, std::move(options));
}

}  // namespace bramah
