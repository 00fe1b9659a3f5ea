#include "bramah/internal/process/process_loop.h"

#include <functional>
#include <string>

namespace bramah {

class ProcessLoop::DroppableClient : public Loop::Client {
 public:
  explicit DroppableClient(std::shared_ptr<std::unique_ptr<Client>> client) : client_(std::move(client)) {}
  void Start(const v1::Command& command, std::function<void(const v1::Outcome&)> answer) override {
    if (*client_ != nullptr) (*client_)->Start(command, std::move(answer));
  }
  const client::ClientView& view() const override {
    static const client::ClientView kNone;
    return *client_ == nullptr ? kNone : (*client_)->view();
  }
  std::string cell() const override { return *client_ == nullptr ? "" : (*client_)->cell(); }

 private:
  std::shared_ptr<std::unique_ptr<Client>> client_;
};

Executor ProcessLoop::ExecutorFor(Executor program) const {
  if (program == nullptr) return WhileAlive([](const std::function<void()>& callback) { callback(); });
  return WhileAlive(std::move(program));
}

std::unique_ptr<Loop::Client> ProcessLoop::MakeClient(net_real::ClientOptions options) {
  auto client = std::make_shared<std::unique_ptr<Client>>(AsioLoop::MakeClient(std::move(options)));
  std::erase_if(clients_, [](const auto& earlier) { return earlier.expired(); });
  clients_.push_back(client);
  return std::make_unique<DroppableClient>(std::move(client));
}

void ProcessLoop::DropClients() {
  for (const auto& weak : std::exchange(clients_, {})) {
    if (const auto client = weak.lock()) client->reset();
  }
}

}  // namespace bramah
