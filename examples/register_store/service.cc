#include "service.h"

#include <memory>

#include "absl/strings/str_cat.h"
#include "store.h"

namespace register_store {
namespace {

constexpr uint64_t kKeys = 4;

// A store whose own machine has a user.
class StoreWithUser : public Store {
 public:
  StoreWithUser(bramah::SimulatedHost& host, bramah::SimulatedHistory* history)
      : Store(host), user_(host.number()), history_(history) {}

  void Asked(uint64_t what) override {
    if (!serves()) return;
    const std::string key = absl::StrCat("k", what % kKeys);
    const uint64_t call = history_->Asked(user_, key);
    const bool reads = what / kKeys % 3 != 0;
    const Done record = [this, call, reads](const absl::StatusOr<std::string>& value) {
      if (value.ok() && reads) history_->Read(call, *value);
      if (value.ok() && !reads) history_->Written(call);
    };
    if (reads) return Get(key, record);
    const std::string value = absl::StrCat("v", call);
    history_->Writes(call, value);
    Put(key, value, record);
  }

 private:
  int user_;
  bramah::SimulatedHistory* history_;
};

}  // namespace

bramah::SimulatedService Service() {
  const auto history = std::make_shared<bramah::SimulatedHistory>();
  return {.processes = kProcesses,
          .start = [history](bramah::SimulatedHost& host) { return std::make_unique<StoreWithUser>(host, history.get()); },
          .end = [history] { return history->Contradiction(); },
          .every = absl::Milliseconds(40),
          .marks = {"fenced", "recovered"}};
}

}  // namespace register_store
