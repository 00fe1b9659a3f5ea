// Processes of a service at the clients of a simulated cell, as the library and the simulator treat them.
#include "bramah/simulation.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "bramah/client.h"
#include "bramah/recipes.h"
#include "gtest/gtest.h"
#include "lab/service/simulated_application.h"
#include "sim/plan/plan.h"
#include "sim/run/run.h"

namespace bramah {
namespace {

// Does what a test says.
class ScriptedProcess : public SimulatedProcess {
 public:
  using Script = std::function<void(SimulatedHost&, ScriptedProcess&)>;
  ScriptedProcess(SimulatedHost& host, std::vector<std::string>* said, const Script& script) : host_(host), said_(said) {
    script(host, *this);
  }
  ~ScriptedProcess() override { Say("goes"); }
  void Heard(int from, const std::string& message) override { Say("hears " + std::to_string(from) + ": " + message); }
  void Asked(uint64_t) override { Say("is asked"); }
  void Say(const std::string& what) { said_->push_back(std::to_string(host_.number()) + " " + what); }
  std::optional<Session> session;

 private:
  SimulatedHost& host_;
  std::vector<std::string>* said_;
};

class SimulationTest : public testing::Test {
 protected:
  sim::RunResult Run(const ScriptedProcess::Script& script, const std::string& more = "") {
    setenv("BRAMAH_ENDPOINTS", "127.0.0.1:1", 1);
    const auto plan = sim::ParsePlan(
        "version: 1 seed: 1 duration_ns: 4000000000 replicas: 3 clients: 2 "
        "network { delay_min_ns: 100000 delay_max_ns: 1000000 } "
        "disk { write_min_ns: 10000 write_max_ns: 50000 sync_min_ns: 100000 sync_max_ns: 1000000 } " + more);
    EXPECT_TRUE(plan.ok()) << plan.status();
    const SimulatedService service{
        .processes = 2, .start = [&](SimulatedHost& host) { return std::make_unique<ScriptedProcess>(host, &said_, script); }};
    sim::RunOptions options;
    options.application = [&service](uint32_t number, std::vector<const v1::Operation*> operations) {
      return std::make_unique<SimulatedApplication>(&service, number, std::move(operations));
    };
    options.judge = end_;
    return sim::RunPlan(*plan, options);
  }
  std::function<std::string()> end_;
  std::vector<std::string> said_;
};

TEST_F(SimulationTest, ProcessesSendEachOtherMessagesAndHaveTimers) {
  const sim::RunResult result = Run([](SimulatedHost& host, ScriptedProcess& self) {
    if (host.number() != 1) return;
    host.After(absl::Seconds(1), [&host, &self, began = host.Now()] {
      EXPECT_GE(host.Now() - began, absl::Seconds(1));
      self.Say("sends");
      host.Send(2, "hello");
    });
  });
  EXPECT_EQ(result.verdict, sim::Verdict::kOk) << result.note;
  EXPECT_EQ(said_, (std::vector<std::string>{"1 sends", "2 hears 1: hello", "1 goes", "2 goes"}));
}

TEST_F(SimulationTest, TheLibraryWorksAsLongAsNobodyBlocks) {
  Run([](SimulatedHost& host, ScriptedProcess& self) {
    if (host.number() != 1) return;
    EXPECT_TRUE(absl::IsFailedPrecondition(Session::Open().status())) << "it would wait for itself";
    Session::OpenAsync().Then([&self](absl::StatusOr<Session> session) {
      ASSERT_TRUE(session.ok()) << session.status();
      self.session = *std::move(session);
      self.session->WriteAsync("/ls/local/a", "1").Then([&self](const absl::StatusOr<uint64_t>& written) {
        EXPECT_TRUE(written.ok()) << written.status();
        self.session->ReadAsync("/ls/local/a").Then([&self](const absl::StatusOr<File>& file) { self.Say("reads " + file->contents); });
      });
    });
  });
  ASSERT_FALSE(said_.empty());
  EXPECT_EQ(said_.front(), "1 reads 1");
}

// Where a question lies in memory must not decide that. The early ones, whose answers overtake each other, leave room for the late ones.
TEST_F(SimulationTest, WhoAskedFirstIsToldFirstThatNobodyAnswers) {
  const auto read = [](ScriptedProcess& self, const std::string& when) {
    for (int i = 0; i < 7; ++i) {
      const auto told = [&self, what = when + std::to_string(i)](const absl::StatusOr<File>& file) {
        self.Say(what + (absl::IsNotFound(file.status()) ? "" : " in vain"));
      };
      self.session->ReadAsync("/ls/local/a").Then(told);
    }
  };
  Run([read](SimulatedHost& host, ScriptedProcess& self) {
        if (host.number() != 1) return;
        Session::OpenAsync({.timeout = absl::Seconds(1)}).Then([&self, read](absl::StatusOr<Session> session) {
          ASSERT_TRUE(session.ok()) << session.status();
          self.session = *std::move(session);
          read(self, "early ");
        });
        host.After(absl::Seconds(2), [&self, read] { read(self, "late "); });
      },
      "fault { kind: PAUSE process: \"r1\" at_ns: 1900000000 for_ns: 2000000000 }"
      "fault { kind: PAUSE process: \"r2\" at_ns: 1900000000 for_ns: 2000000000 }"
      "fault { kind: PAUSE process: \"r3\" at_ns: 1900000000 for_ns: 2000000000 }");
  std::erase_if(said_, [](const std::string& said) { return said.find("late") == std::string::npos; });
  EXPECT_EQ(said_, (std::vector<std::string>{"1 late 0 in vain", "1 late 1 in vain", "1 late 2 in vain", "1 late 3 in vain",
                                             "1 late 4 in vain", "1 late 5 in vain", "1 late 6 in vain"}));
}

// In simulated time, where a deadline can be checked exactly.
TEST_F(SimulationTest, OpenEndsAtTheEarliestDeadlineThatApplies) {
  const absl::Duration deadline = absl::Milliseconds(50);
  const absl::Duration later = absl::Seconds(1);
  for (const Options& options : {Options{.timeout = deadline}, Options{.timeout = deadline, .total_timeout = later},
                                 Options{.timeout = absl::InfiniteDuration(), .total_timeout = deadline},
                                 Options{.timeout = absl::InfiniteDuration(), .open_timeout = deadline},
                                 Options{.timeout = deadline / 2, .open_timeout = deadline},
                                 Options{.total_timeout = deadline, .open_timeout = later}}) {
    absl::Duration took;
    Run([&](SimulatedHost& host, ScriptedProcess&) {
      if (host.number() != 1) return;
      // No master is elected so soon after the start.
      Session::OpenAsync(options).Then([&took, &host, began = host.Now()](const absl::StatusOr<Session>& session) {
        EXPECT_TRUE(absl::IsDeadlineExceeded(session.status())) << session.status();
        took = host.Now() - began;
      });
    });
    EXPECT_EQ(took, deadline);
  }
}

TEST_F(SimulationTest, LaterCallsGetOnlyWhatIsLeftOfTheTotalTimeout) {
  absl::Duration took;
  const auto script = [&took](SimulatedHost& host, ScriptedProcess& self) {
    if (host.number() != 1) return;
    Session::OpenAsync({.total_timeout = absl::Seconds(3)}).Then([&self](absl::StatusOr<Session> session) {
      if (session.ok()) self.session = *std::move(session);
    });
    host.After(absl::Seconds(2), [&took, &host, &self, began = host.Now()] {
      ASSERT_TRUE(self.session.has_value());
      self.session->WriteAsync("/ls/local/a", "").Then([&took, &host, began](const absl::StatusOr<uint64_t>& written) {
        EXPECT_TRUE(absl::IsDeadlineExceeded(written.status())) << written.status();
        took = host.Now() - began;
      });
    });
  };
  Run(script,
      "fault { kind: PAUSE process: \"r1\" at_ns: 1900000000 for_ns: 2000000000 }"
      "fault { kind: PAUSE process: \"r2\" at_ns: 1900000000 for_ns: 2000000000 }");
  EXPECT_EQ(took, absl::Seconds(3));
}

TEST_F(SimulationTest, AProcessThatDiesIsMadeAnewAndForgetsWhatItWaitedFor) {
  Run([](SimulatedHost& host, ScriptedProcess& self) {
        self.Say("comes");
        host.After(absl::Seconds(2), [&self] { self.Say("has lived for two seconds"); });
      },
      "fault { kind: CRASH_PROCESS process: \"c1\" at_ns: 1000000000 for_ns: 1000000 }"
      "operation { kind: ASK client: \"c2\" at_ns: 1500000000 }");
  EXPECT_EQ(said_, (std::vector<std::string>{"1 comes", "2 comes", "1 goes", "1 comes", "2 is asked", "2 has lived for two seconds",
                                             "1 has lived for two seconds", "1 goes", "2 goes"}));
}

TEST_F(SimulationTest, APausedProcessIsAskedWhenItGoesOn) {
  Run([](SimulatedHost&, ScriptedProcess&) {},
      "fault { kind: PAUSE process: \"c1\" at_ns: 1000000000 for_ns: 2000000000 }"
      "operation { kind: ASK client: \"c1\" at_ns: 1500000000 }"
      "operation { kind: ASK client: \"c2\" at_ns: 2000000000 }");
  EXPECT_EQ(said_, (std::vector<std::string>{"2 is asked", "1 is asked", "1 goes", "2 goes"}));
}

TEST_F(SimulationTest, AFollowerEndsWithWhatWasWrittenLast) {
  std::optional<Subscription> subscription;
  std::string latest;
  std::string written;  // of writes that are under way together, whichever came last
  const auto write_on = [](ScriptedProcess& self) {
    for (int i = 1; i <= 50; ++i) {
      self.session->WriteAsync("/ls/local/a", std::to_string(i)).Then([](const absl::StatusOr<uint64_t>&) {});
    }
  };
  const sim::RunResult result = Run(
      [&](SimulatedHost& host, ScriptedProcess& self) {
        Session::OpenAsync().Then([&](absl::StatusOr<Session> session) {
          ASSERT_TRUE(session.ok()) << session.status();
          self.session = *std::move(session);
          if (host.number() == 2) {
            host.After(absl::Seconds(1), [&] { write_on(self); });
            return host.After(absl::Seconds(3), [&] {
              self.session->ReadAsync("/ls/local/a").Then([&](const absl::StatusOr<File>& file) { written = file->contents; });
            });
          }
          subscription = self.session->Follow("/ls/local/a", [&latest](const absl::StatusOr<File>& file) {
            if (file.ok()) latest = file->contents;
          });
        });
      },
      "knobs { client_cache: true }");
  EXPECT_EQ(result.verdict, sim::Verdict::kOk) << (result.violations.empty() ? result.note : result.violations[0].message);
  EXPECT_EQ(latest, written);
  EXPECT_NE(latest, "");
}

TEST_F(SimulationTest, RecipesNeedNoThreadOfTheirOwn) {
  const sim::RunResult result = Run([](SimulatedHost& host, ScriptedProcess& self) {
    if (host.number() != 1) return;
    Session::OpenAsync().Then([&self](absl::StatusOr<Session> session) {
      self.session = *std::move(session);
      LeadAsync(*self.session, "/ls/local/leader", "here").Then([&self](const absl::StatusOr<Lock>& lock) {
        self.Say(lock.ok() ? "leads" : lock.status().ToString());
      });
      JoinAsync(*self.session, "/ls/local/group", "a").Then([&self](const absl::StatusOr<Handle>& joined) {
        self.Say(joined.ok() ? "joins" : joined.status().ToString());
        self.session->WriteAsync("/ls/local/group/b", "beside a").Then([&self](const absl::StatusOr<uint64_t>&) {
          RemoveTreeAsync(*self.session, "/ls/local/group").Then([&self](const absl::StatusOr<uint64_t>& removed) {
            self.Say("removes " + std::to_string(removed.value_or(0)));
          });
        });
      });
    });
  });
  EXPECT_EQ(result.verdict, sim::Verdict::kOk) << (result.violations.empty() ? result.note : result.violations[0].message);
  ASSERT_GE(said_.size(), 2U);
  std::sort(said_.begin(), said_.begin() + 2);  // these run concurrently
  EXPECT_EQ(said_, (std::vector<std::string>{"1 joins", "1 leads", "1 removes 3", "1 goes", "2 goes"}));
}

TEST_F(SimulationTest, WhatUsersWereToldIsJudgedWhenTheRunEnds) {
  SimulatedHistory history;
  end_ = [&history] { return history.Contradiction(); };
  const ScriptedProcess::Script script = [&history](SimulatedHost& host, ScriptedProcess&) {
    if (host.number() != 1) return;
    const uint64_t write = history.Asked(1, "a");
    history.Writes(write, "x");
    history.Written(write);
    history.Read(history.Asked(1, "a"), "x");
  };
  EXPECT_EQ(Run(script).verdict, sim::Verdict::kOk);
  history.Clear();
  const sim::RunResult result = Run([&](SimulatedHost& host, ScriptedProcess& self) {
    script(host, self);
    if (host.number() == 2) history.Read(history.Asked(2, "a"), "");
  });
  ASSERT_EQ(result.verdict, sim::Verdict::kViolation);
  EXPECT_EQ(result.violations.at(0).checker, "service.promise");
  EXPECT_EQ(result.violations.at(0).message.substr(0, 14), "a: c2 call 3 (") << result.violations.at(0).message;
}

TEST_F(SimulationTest, ABrokenPromiseEndsTheRun) {
  const sim::RunResult result = Run([](SimulatedHost& host, ScriptedProcess&) {
    if (host.number() == 2) host.Broken("two masters");
  });
  ASSERT_EQ(result.verdict, sim::Verdict::kViolation);
  EXPECT_EQ(result.violations.at(0).checker, "service.promise");
  EXPECT_EQ(result.violations.at(0).message, "two masters");
}

}  // namespace
}  // namespace bramah
