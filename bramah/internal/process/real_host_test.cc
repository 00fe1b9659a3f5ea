// RunProcess with real sockets, files and threads.
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/process.h"
#include "bramah/session_keeper.h"
#include "bramah/testing/library_cell.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "net_real/testing/authority.h"

namespace bramah {
namespace {

std::string NewProcessPath(const std::string& name) {
  return absl::StrCat(testing::TempDir(), "/process-", name, "-", net_real::EntropySeed());
}

// A process that tells the test what it hears and logs, and runs what the test gives it.
class Puppet {
 public:
  explicit Puppet(ProcessOptions options) {
    options.log = [this](const std::string& line) { log.Say(line); };
    options.endpoint_of = [this](int number) {
      const std::lock_guard lock(mutex_);
      return endpoints_[number];
    };
    running = RunProcess(std::move(options), [this](SimulatedHost& host) {
      auto made = std::make_unique<Process>(&host, &heard);
      process_ = made.get();
      return made;
    });
  }

  struct Process : SimulatedProcess {
    Process(SimulatedHost* its_host, Told* its_ears) : host(its_host), ears(its_ears) {}
    void Heard(int from, const std::string& message) override {
      ears->Say(absl::StrCat(from, ": ", message.size() < 100 ? message : absl::StrCat(message.size(), " bytes")));
    }
    SimulatedHost* host;
    Told* ears;
    std::optional<Session> session;
    std::optional<Lock> lock;
    std::optional<SessionKeeper> keeper;
    std::vector<Subscription> subscriptions;
  };

  void Do(std::function<void(Process&)> work) {
    running->Post([this, work = std::move(work)] { work(*process_); });
  }
  void Learn(int number, const std::string& endpoint) {
    const std::lock_guard lock(mutex_);
    endpoints_[number] = endpoint;
  }
  void Send(int to, const std::string& message) {
    Do([=](Process& process) { process.host->Send(to, message); });
  }
  // Returns the status of a Sync of `name` after `changes`.
  std::string Change(const std::string& name, const std::function<void(ProcessDisk&)>& changes) {
    Do([&](Process& process) {
      changes(*process.host->disk());
      process.host->disk()->Sync(name, [this](const absl::Status& status) { heard.Say(status.ToString()); });
    });
    return heard.Next();
  }

  Told heard;
  Told log;

 private:
  std::mutex mutex_;
  std::map<int, std::string> endpoints_;
  Process* process_ = nullptr;

 public:
  absl::StatusOr<RunningProcess> running;  // It is destroyed first.
};

TEST(RealHostTest, DeliversMessagesUpToTheLimitAlsoToItself) {
  Puppet one({.number = 1});
  Puppet other({});
  const int port = other.running->number();
  EXPECT_EQ(other.running->endpoint(), absl::StrCat("127.0.0.1:", port));
  one.Learn(port, other.running->endpoint());
  one.Learn(1, one.running->endpoint());
  one.Send(0, "to nobody");
  EXPECT_THAT(one.log.Next(), testing::HasSubstr("number the processes from 1"));
  one.Send(port, "");
  ASSERT_EQ(other.heard.Next(), "1: ");
  one.Send(port, std::string(kMessageBytesMax, '\xff'));
  EXPECT_EQ(other.heard.Next(), absl::StrCat("1: ", kMessageBytesMax, " bytes"));
  one.Send(1, "me");
  EXPECT_EQ(one.heard.Next(), "1: me");
}

TEST(RealHostTest, DropsOnlyTheExcessOfABurst) {
  Puppet one({.number = 1});
  Puppet two({.number = 2});
  one.Learn(2, two.running->endpoint());
  one.Send(2, "connect");
  ASSERT_EQ(two.heard.Next(), "1: connect");
  one.Do([](Puppet::Process& process) {
    for (int i = 0; i < 66; ++i) process.host->Send(2, std::string((1 << 20) - 100, 'x'));
    process.host->Send(2, "small");
  });
  for (int i = 0; i < 64; ++i) ASSERT_THAT(two.heard.Next(), testing::EndsWith(" bytes"));
  EXPECT_EQ(two.heard.Next(), "1: small");
  EXPECT_THAT(one.log.Next(), testing::HasSubstr("64 MiB are waiting for it"));
}

TEST(RealHostTest, RunsTimersBetweenTheMessagesOfABacklog) {
  // Each of its handlers takes two milliseconds. The first sets a timer.
  struct Slow : SimulatedProcess {
    void Heard(int, const std::string&) override {
      if (++heard == 1) host->After(absl::ZeroDuration(), [this] { told->Say(heard < 100 ? "in between" : "last"); });
      for (const absl::Duration until = host->Now() + absl::Milliseconds(2); host->Now() < until;) {
      }
    }
    SimulatedHost* host = nullptr;
    Told* told = nullptr;
    int heard = 0;
  };
  Told told;
  const absl::StatusOr<RunningProcess> slow = RunProcess({.number = 2}, [&told](SimulatedHost& host) {
    auto made = std::make_unique<Slow>();
    made->host = &host;
    made->told = &told;
    return made;
  });
  Puppet one({.number = 1});
  one.Learn(2, slow->endpoint());
  one.Do([](Puppet::Process& process) {
    for (int i = 0; i < 100; ++i) process.host->Send(2, "");
  });
  EXPECT_EQ(told.Next(), "in between");
}

TEST(RealHostTest, SendsNothingToAnotherProcessThanItMeans) {
  Puppet one({.number = 1});
  Puppet three({.number = 3});
  one.Learn(2, three.running->endpoint());
  one.Learn(3, three.running->endpoint());
  one.Send(2, "secret");
  EXPECT_THAT(one.log.Next(), testing::HasSubstr("cannot send to process 2: process 3 listens there"));
  one.Send(3, "meant");
  EXPECT_EQ(three.heard.Next(), "1: meant");
}

TEST(RealHostTest, WithTlsTalksOnlyToItsOwnPrincipalAndTheListedOnes) {
  const net_real::TestAuthority authority;
  const auto tls = [&authority](const std::string& principal) {
    const std::string path = NewProcessPath(principal);
    std::filesystem::create_directory(path);
    std::ofstream(path + "/self.pem") << authority.Issue({.cell = "demo", .principal = principal});
    std::ofstream(path + "/ca.pem") << authority.certificate();
    std::filesystem::permissions(path + "/self.pem", std::filesystem::perms::owner_read);
    return path;
  };
  Puppet store({.number = 1, .tls_directory = tls("store"), .other_principals = {"friend"}});
  ASSERT_TRUE(store.running.ok()) << store.running.status();
  for (const std::string principal : {"stranger", "", "store", "friend"}) {
    Puppet sender({.number = 2, .tls_directory = principal.empty() ? "" : tls(principal), .other_principals = {"store"}});
    sender.Learn(1, store.running->endpoint());
    sender.Send(1, "from " + principal);
    if (principal == "store" || principal == "friend") {
      EXPECT_EQ(store.heard.Next(), "2: from " + principal);
      continue;
    }
    const char* const why = principal.empty() ? "only one side uses TLS" : "'store' does not talk to 'stranger'";
    EXPECT_THAT(store.log.Next(), testing::HasSubstr(why));
    EXPECT_THAT(sender.log.Next(), testing::HasSubstr(why));
  }
}

TEST(RealHostTest, KeepsItsFilesAcrossRestarts) {
  const std::string directory = NewProcessPath("files");
  const auto write = [](ProcessDisk& disk) {
    for (const char* name : {"new", "gone"}) disk.Create(name);
    disk.Write("new", 2, "abcdef");
    disk.Truncate("new", 5);
    disk.Rename("new", "kept");
    disk.Remove("gone");
  };
  EXPECT_EQ(Puppet({.directory = directory}).Change("kept", write), "OK");
  const auto read = [](ProcessDisk& disk) {
    EXPECT_THAT(disk.List(), testing::ElementsAre("kept"));
    EXPECT_EQ(disk.Read("kept").value_or(""), std::string("\0\0abc", 5));
  };
  EXPECT_EQ(Puppet({.directory = directory}).Change("kept", read), "OK");
}

TEST(RealHostTest, ReportsAFullOrFailingDiskAsTheStatusOfSync) {
  const std::string directory = NewProcessPath("full");
  std::filesystem::create_directory(directory);
  std::filesystem::create_symlink("/dev/full", directory + "/full");
  std::filesystem::create_symlink("nowhere", directory + "/broken");
  EXPECT_THAT(Puppet({.directory = directory}).Change("full", [](ProcessDisk& disk) { disk.Write("full", 0, "x"); }),
              testing::StartsWith("RESOURCE_EXHAUSTED: the disk is full (write full: "));
  EXPECT_THAT(Puppet({.directory = directory}).Change("broken", [](ProcessDisk& disk) { disk.Write("broken", 0, "x"); }),
              testing::StartsWith("DATA_LOSS: the disk has failed (write broken: "));
}

TEST(RealHostTest, RefusesToStartWithTheCauseAndTheOptionToChange) {
  const std::string directory = NewProcessPath("taken");
  const Puppet first({.directory = directory});
  const std::pair<ProcessOptions, const char*> cases[] = {
      {{.number = -1}, "ProcessOptions::number"},
      {{.listen = first.running->endpoint()}, "stop the process that uses the port"},
      {{.listen = "7000"}, "HOST:PORT"},
      {{.listen = "0.0.0.0:0"}, "ProcessOptions::tls_directory"},
      {{.directory = directory}, "another process uses the directory"},
      {{.directory = directory + "/no/parent"}, "whose parent exists"},
      {{.tls_directory = directory + "/none"}, "/none"}};
  for (const auto& [options, words] : cases) {
    EXPECT_THAT(std::string(Puppet(options).running.status().message()), testing::HasSubstr(words));
  }
}

TEST(RealHostDeathTest, AbortsAtAMisuseWithTheSimulatorsWords) {
  const auto run = [](const std::function<void(SimulatedHost&)>& misuse) {
    const auto start = [&misuse](SimulatedHost& host) {
      misuse(host);
      return std::make_unique<SimulatedProcess>();
    };
    RunProcess({.directory = NewProcessPath("misuse")}, start).IgnoreError();
  };
  EXPECT_DEATH(run([](SimulatedHost& host) { host.disk()->Create("a/b"); }), "Create got the file name 'a/b'");
  EXPECT_DEATH(run([](SimulatedHost& host) { host.Send(1, std::string(kMessageBytesMax + 1, 'x')); }), "split it");
}

using RealHostCellTest = LibraryCell;

TEST_F(RealHostCellTest, RunsTheLibraryOnItsThreadAndFreesItsLocksWhenItStops) {
  Puppet puppet({});
  puppet.Do([&](Puppet::Process& process) {
    puppet.heard.Say(std::string(Session::Open({.endpoints = endpoints_}).status().message()));
    Session::OpenAsync({.endpoints = endpoints_, .principal = "ann"}).Then([&](absl::StatusOr<Session> session) {
      process.session = *std::move(session);
      process.session->AcquireAsync("/ls/local/l").Then([&](absl::StatusOr<Lock> lock) {
        process.lock = *std::move(lock);
        process.session->AcquireAsync("/ls/local/l").Then([&](const auto&) { puppet.heard.Say("a callback of the dead"); });
        process.host->After(absl::InfiniteDuration(), [&] { puppet.heard.Say("a timer of the dead"); });
        process.host->After(absl::Milliseconds(1), [&] { puppet.heard.Say("holds"); });
      });
    });
  });
  EXPECT_THAT(puppet.heard.Next(), testing::HasSubstr("use the call that ends in Async"));
  EXPECT_EQ(puppet.heard.Next(), "holds");
  Session rival = Open();
  EXPECT_FALSE(rival.Acquire("/ls/local/l", {.timeout = absl::ZeroDuration()}).ok());
  puppet.running->Stop();
  puppet.running->Wait();
  puppet.Do([&](Puppet::Process&) { puppet.heard.Say("work of the dead"); });
  EXPECT_TRUE(rival.Acquire("/ls/local/l", {.timeout = absl::ZeroDuration()}).ok());
  puppet.heard.Say("nothing else");
  EXPECT_EQ(puppet.heard.Next(), "nothing else");
}

TEST_F(RealHostCellTest, LeavesNoDescriptorBehindWhateverItWaitsFor) {
  Session rival = Open();
  const absl::StatusOr<Lock> held = rival.Acquire("/ls/local/l");
  // Every io_context has one, and so has whatever still refers to that of a process.
  const auto count_epolls = [] {
    int count = 0;
    for (const auto& descriptor : std::filesystem::directory_iterator("/proc/self/fd")) {
      std::error_code closed;
      count += std::filesystem::read_symlink(descriptor, closed) == "anon_inode:[eventpoll]" ? 1 : 0;
    }
    return count;
  };
  const Puppet silent({});  // It is no cell.
  const int before = count_epolls();
  for (const std::string& endpoint : {endpoints_[0], silent.running->endpoint()}) {
    Puppet puppet({});
    puppet.Do([&](Puppet::Process& process) {
      SessionKeeper& keeper = process.keeper.emplace(*SessionKeeper::Start({.endpoints = {endpoint}, .principal = "ann"}));
      process.subscriptions.push_back(keeper.Lead("/ls/local/l", "here", [](const Leadership&) {}));
      process.subscriptions.push_back(keeper.Follow("/ls/local/l", [&](const auto&) { puppet.heard.Say("waits"); }));
      if (endpoint != endpoints_[0]) puppet.heard.Say("waits");
    });
    EXPECT_EQ(puppet.heard.Next(), "waits");
  }
  EXPECT_EQ(count_epolls(), before);
}

}  // namespace
}  // namespace bramah
