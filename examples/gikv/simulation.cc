// GIKV in the simulator: two masters, three workers and three users, beside a cell.
#include "bramah/simulation.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "master.h"
#include "ring.h"
#include "store.h"
#include "user.h"
#include "view_server.h"

namespace gikv {
namespace {

constexpr int kUsers = 3;
constexpr int kMasters = 2;
constexpr int kWorkers = 3;
constexpr int kFirstViewServer = kUsers + kMasters + 1;
constexpr int kFirstStore = kFirstViewServer + kWorkers;
constexpr int kMachines = kFirstStore + kWorkers * kStores - 1;
constexpr uint64_t kKeys = 6;
constexpr const char* kStart = "start ";

bramah::SimulatedHistory& history() {
  static bramah::SimulatedHistory history;
  return history;
}

std::string TextOf(const Record& record) {
  const Version& version = record.version();
  if (version.ring() == 0) return "";
  return absl::StrCat(version.ring(), ".", version.view(), ".", version.count(), record.deleted() ? " deleted" : " " + record.value());
}

// What one process of GIKV finds: a machine that starts it, and starts it again when it has died.
class Machine : public bramah::SimulatedProcess {
 public:
  explicit Machine(bramah::SimulatedHost& host) : host_(host) {
    machines().insert(this);
    const int number = host.number();
    if (number >= kFirstStore) return;  // until a view server wants it
    if (number >= kFirstViewServer) {
      process_ = std::make_unique<ViewServer>(host, MakeLauncher());
    } else if (number > kUsers) {
      process_ = std::make_unique<Master>(host);
    } else {
      auto user = std::make_unique<User>(host);
      user_ = user.get();
      process_ = std::move(user);
    }
    process_->Start();
  }

  ~Machine() override { machines().erase(this); }

  void Heard(int from, const std::string& message) override {
    if (process_ != nullptr) return process_->Heard(from, message);
    absl::string_view text = message;
    int worker = 0;
    if (!absl::ConsumePrefix(&text, kStart) || !absl::SimpleAtoi(text, &worker)) return;
    process_ = std::make_unique<Store>(host_, MakeLauncher(), worker);
    process_->Start();
  }

  void Asked(uint64_t what) override {
    const std::string key = absl::StrCat("k", what % kKeys);
    const uint64_t question = history().Asked(host_.number(), key);
    unanswered_[question] = key;
    const auto told = [this, key, question](const absl::StatusOr<Record>& record, bool read) {
      unanswered_.erase(question);
      host_.Tell(absl::StrCat(record.ok() ? "is told of " : "hears nothing of ", key, record.ok() ? ": " + TextOf(*record) : ""));
      if (!record.ok()) return;
      read ? history().Read(question, TextOf(*record)) : history().Written(question);
    };
    const uint64_t kind = what / kKeys % 8;
    if (kind < 4) return user_->Get(key, kPatience, [told](const absl::StatusOr<Record>& record) { told(record, true); });
    Record record;
    record.set_deleted(kind == 4);
    if (kind != 4) record.set_value(absl::StrCat("v", question));
    const auto begins = [this, key, question, record](const Version& version) mutable {
      *record.mutable_version() = version;
      history().Writes(question, TextOf(record));
      host_.Tell(absl::StrCat("writes ", key, ": ", TextOf(record)));
    };
    const std::optional<std::string> value = record.deleted() ? std::nullopt : std::optional(record.value());
    user_->Put(
        key, value, kPatience, [told](const absl::StatusOr<Record>& written) { told(written, false); }, begins);
  }

  std::string Owes() const override {
    return unanswered_.empty() || IsLost() ? "" : absl::StrCat("nobody answers for ", unanswered_.begin()->second);
  }

 private:
  Launcher MakeLauncher() {
    const auto keep_running = [this](int worker) {
      const int first = kFirstStore + (host_.number() - kFirstViewServer) * kStores;
      for (int store = first; store < first + kStores; ++store) host_.Send(store, absl::StrCat(kStart, worker));
    };
    const auto exit = [this] { host_.After(absl::ZeroDuration(), [this] { process_.reset(); }); };
    return {.pid = host_.number(), .keep_running = keep_running, .exit = exit};
  }

  // Whether so many workers have died with all their records that no other one surely has them. Then somebody has to say that
  // they are to be forgotten; nobody does here.
  static bool IsLost() {
    const auto dead = [](const std::string& name) {
      return std::none_of(machines().begin(), machines().end(),
                          [&](const Machine* machine) { return machine->process_ != nullptr && machine->process_->name() == name; });
    };
    for (const Machine* const machine : machines()) {
      const auto* const master = dynamic_cast<const Master*>(machine->process_.get());
      if (master == nullptr || master->map().ring().number() == 0) continue;
      const Ring& ring = master->map().ring();
      int lost = 0;
      for (const int worker : SourcesOf(ring)) {
        const View& view = master->map().ViewOf(worker);
        if (!std::all_of(view.members().begin(), view.members().end(), dead)) continue;
        if (++lost == 2 || std::count(ring.sole().begin(), ring.sole().end(), worker) > 0) return true;
      }
    }
    return false;
  }
  // Those that run.
  static std::set<const Machine*>& machines() {
    static std::set<const Machine*> machines;
    return machines;
  }

  static constexpr absl::Duration kPatience = absl::Minutes(10);

  bramah::SimulatedHost& host_;
  std::unique_ptr<Process> process_;
  User* user_ = nullptr;                        // that is it, if it is one
  std::map<uint64_t, std::string> unanswered_;  // his questions, and which keys they are about
};

}  // namespace
}  // namespace gikv

int main(int argc, char** argv) {
  bramah::SimulatedService service;
  service.processes = gikv::kMachines;
  service.start = [](bramah::SimulatedHost& host) { return std::make_unique<gikv::Machine>(host); };
  service.begin = [] { gikv::history().Clear(); };
  service.end = [] { return gikv::history().Contradiction(); };
  service.asked = gikv::kUsers;
  service.every = absl::Milliseconds(200);
  return bramah::Simulate(argc, argv, service);
}
