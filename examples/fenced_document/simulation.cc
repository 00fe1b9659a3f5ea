// A document that processes write in turn, under a lock, and a real mistake: see docs/services.md.
#include <memory>
#include <optional>
#include <string>

#include "bramah/client.h"
#include "bramah/simulation.h"

constexpr int kStore = 1;

// Keeps the document for the others. It takes whatever it is sent: that is the mistake.
class Store : public bramah::SimulatedProcess {
 public:
  explicit Store(bramah::SimulatedHost& host) : host_(host) {}
  void Heard(int from, const std::string& fence) override {
    if (std::stoull(fence) < newest_) host_.Broken("writer " + std::to_string(from) + " wrote after another had the lock");
    newest_ = std::stoull(fence);
  }

 private:
  bramah::SimulatedHost& host_;
  uint64_t newest_ = 0;
};

class Writer : public bramah::SimulatedProcess {
 public:
  explicit Writer(bramah::SimulatedHost& host) : host_(host) {}
  void Asked(uint64_t) override {
    if (session_.has_value() && session_->state() != bramah::SessionState::kEnded) return Edit();
    bramah::Session::OpenAsync().Then([this](absl::StatusOr<bramah::Session> session) {
      if (!session.ok()) return;
      session_ = *std::move(session);
      Edit();
    });
  }

 private:
  void Edit() {
    session_->AcquireAsync("/ls/local/document").Then([this](absl::StatusOr<bramah::Lock> lock) {
      if (!lock.ok() || !lock->held()) return;
      // It takes a while to find the words, though less than a lease, unless the process is paused.
      const auto kept = std::make_shared<bramah::Lock>(*std::move(lock));
      host_.After(absl::Milliseconds(500), [this, kept] { host_.Send(kStore, std::to_string(kept->fence())); });
    });
  }

  bramah::SimulatedHost& host_;
  std::optional<bramah::Session> session_;
};

int main(int argc, char** argv) {
  const auto start = [](bramah::SimulatedHost& host) -> std::unique_ptr<bramah::SimulatedProcess> {
    if (host.number() == kStore) return std::make_unique<Store>(host);
    return std::make_unique<Writer>(host);
  };
  return bramah::Simulate(argc, argv, {.processes = 3, .start = start, .every = absl::Milliseconds(300)});
}
