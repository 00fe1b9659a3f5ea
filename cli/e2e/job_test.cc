// Commands under a lock as jobs: real terminals, real shells, a real cell. Every wait is for something observed.
#include <signal.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "cli/process/descendants.h"
#include "cli/testing/test_cell.h"
#include "cli/testing/test_terminal.h"

namespace bramah::cli {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;

// A file of /proc fails to read if its process ends meanwhile. Unlike a stream buffer's iterator, getline does not throw then.
std::string Read(const std::string& path) {
  std::ifstream file(path);
  std::string all;
  std::getline(file, all, '\0');
  return all;
}

// 'R', 'S', 'T' (stopped), 'Z' (ended, and nobody has asked how); 0 if there is none.
char StateOf(pid_t process) {
  const std::string line = Read("/proc/" + std::to_string(process) + "/stat");
  const size_t name = line.rfind(") ");
  return name == std::string::npos ? 0 : line[name + 2];
}

bool IsGone(pid_t process) { return StateOf(process) == 0 || StateOf(process) == 'Z'; }

// The set of signals that /proc/PID/status names there, without the two that libc keeps for threads.
uint64_t SignalsAfter(const std::string& status, const std::string& name) {
  return std::stoull(LineAfter(status, name), nullptr, 16) & ~(uint64_t{3} << 31);
}

class JobTest : public CellTest {
 protected:
  void SetUp() override {
    CellTest::SetUp();
    ASSERT_NO_FATAL_FAILURE(Up({"-n", "1", "--", "--lease", "5s", "--keepalive-margin", "2s"}));  // some wait for its end
    environment_["b"] = BramahPath();
    environment_["l"] = kLock;
    environment_["w"] = scratch_;
  }
  void TearDown() override {
    for (const pid_t process : processes_) kill(process, SIGKILL);  // its bramah ends with it
    CellTest::TearDown();
  }

  // A shell script that finds the binary in $b, the name to lock in $l and a directory in $w.
  std::unique_ptr<Background> Script(const std::string& text) const {
    return std::make_unique<Background>(std::vector<std::string>{"/bin/sh", "-c", text}, environment_);
  }
  bool IsFree() { return json::parse(Run({"stat", "-o", "json", kLock}).out)["lock_mode"] == "free"; }

  // Waits for a command that writes its process id into $w/NAME.
  pid_t ProcessIn(const std::string& name) {
    pid_t process = 0;
    EXPECT_TRUE(WaitFor([&] { return std::ifstream(scratch_ + "/" + name) >> process && process > 0; })) << name;
    if (process > 0) processes_.push_back(process);
    return process;
  }

  static constexpr char kLock[] = "/ls/local/l";
  std::vector<pid_t> processes_;
};

constexpr char kHold[] = "$b lock $l -- sh -c 'echo $$ > $w/pid; exec sleep 600'";

TEST_F(JobTest, CtrlZStopsTheCommandAndGivesTheShellBack) {
  Terminal terminal(environment_);
  terminal.Type(std::string(kHold) + "\n");
  const pid_t command = ProcessIn("pid");
  terminal.Type(kCtrlZ);
  ASSERT_TRUE(terminal.Shows("bramah: warning: the lock on /ls/local/l will be lost in ")) << terminal.screen();
  ASSERT_TRUE(terminal.Shows("Stopped")) << terminal.screen();
  EXPECT_EQ(terminal.screen().find("will be lost in 0"), std::string::npos) << terminal.screen();
  EXPECT_TRUE(WaitFor([&] { return StateOf(command) == 'T'; }));
  terminal.Type("echo al\"\"ive\n");
  ASSERT_TRUE(terminal.Shows("alive")) << terminal.screen();
  terminal.Type("fg\n");
  ASSERT_TRUE(WaitFor([&] { return StateOf(command) == 'S'; }));
  terminal.Type(kCtrlC);
  terminal.Type("echo code \"\"$?\n");
  ASSERT_TRUE(terminal.Shows("code 130")) << terminal.screen();
  EXPECT_TRUE(IsGone(command));
  EXPECT_TRUE(IsFree());
}

// The lease runs out while everybody is stopped: the command is dead before anybody continues it.
TEST_F(JobTest, WhatWasStoppedForLongerThanItsLeaseDoesNotGoOn) {
  Terminal terminal(environment_);
  terminal.Type("$b lock $l -- sh -c ': > $w/work; echo $$ > $w/pid; while :; do echo >> $w/work; sleep 0.01; done'\n");
  const pid_t command = ProcessIn("pid");
  terminal.Type(kCtrlZ);
  ASSERT_TRUE(terminal.Shows("Stopped")) << terminal.screen();
  const auto done = fs::file_size(scratch_ + "/work");
  ASSERT_TRUE(WaitFor([&] { return IsGone(command); }));
  terminal.Type("fg\n");
  ASSERT_TRUE(terminal.Shows("bramah: lock_lost: ")) << terminal.screen();
  terminal.Type("echo code \"\"$?\n");
  ASSERT_TRUE(terminal.Shows("code 76")) << terminal.screen();
  EXPECT_EQ(fs::file_size(scratch_ + "/work"), done);
}

// SIGSTOP reaches bramah alone, and cannot be caught.
TEST_F(JobTest, ACommandDoesNotOutliveTheLeaseOfAStoppedHolder) {
  const auto holder = Script("exec " + std::string(kHold));
  const pid_t command = ProcessIn("pid");
  holder->process().Signal(SIGSTOP);
  EXPECT_FALSE(IsGone(command));
  EXPECT_TRUE(WaitFor([&] { return IsGone(command); }));
  holder->process().Signal(SIGCONT);
  const Finished run = holder->Wait();
  EXPECT_EQ(run.code, 76);
  EXPECT_EQ(run.err.find("bramah: lock_lost: "), 0u) << run.err;
}

TEST_F(JobTest, ACommandBroughtToTheForegroundReadsTheTerminal) {
  Terminal terminal(environment_);
  terminal.Type("set -b\n");  // report a stopped job at once
  terminal.Type("$b lock $l -- sh -c 'echo $$ > $w/pid; read x; echo got-$x; exec sleep 600' &\n");
  const pid_t command = ProcessIn("pid");
  ASSERT_TRUE(WaitFor([&] { return StateOf(command) == 'T'; })) << "it reads in the background";
  ASSERT_TRUE(terminal.Shows("Stopped")) << terminal.screen();  // `fg` resumes only a job that the shell knows to be stopped
  terminal.Type("fg\n");
  terminal.Type("hello\n");
  ASSERT_TRUE(terminal.Shows("got-hello")) << terminal.screen();
  terminal.Close();
  EXPECT_TRUE(WaitFor([&] { return IsGone(command); })) << "it outlives its terminal";
  EXPECT_TRUE(WaitFor([&] { return IsFree(); }));
}

TEST_F(JobTest, BothEndsOfAPipelineMayUseTheTerminal) {
  Terminal terminal(environment_);
  terminal.Type("$b lock $l -- echo o\"\"ne | sh -c 'cat; read x < /dev/tty; echo last-$x'\n");
  ASSERT_TRUE(terminal.Shows("one")) << terminal.screen();
  terminal.Type("two\n");
  ASSERT_TRUE(terminal.Shows("last-two")) << terminal.screen();
  terminal.Type("echo th\"\"ree | $b lock $l -- sh -c 'cat; read x < /dev/tty; echo first-$x'\n");
  ASSERT_TRUE(terminal.Shows("three")) << terminal.screen();
  terminal.Type("four\n");
  ASSERT_TRUE(terminal.Shows("first-four")) << terminal.screen();
}

// As `less` and `suspend` do: the terminal tells nobody else.
TEST_F(JobTest, ACommandThatStopsItselfGivesTheShellBack) {
  Terminal terminal(environment_);
  terminal.Type("$b lock $l -- sh -c 'echo $$ > $w/pid; kill -STOP $$; echo went-on'\n");
  ASSERT_TRUE(terminal.Shows("Stopped")) << terminal.screen();
  terminal.Type("fg\n");
  ASSERT_TRUE(terminal.Shows("\nwent-on")) << terminal.screen();
}

TEST_F(JobTest, AShellUnderALockCanBeSuspended) {
  Terminal terminal(environment_);
  terminal.Type("$b lock $l -- bash --norc --noprofile --noediting -i\n");
  terminal.Type("echo in\"\"ner\n");
  ASSERT_TRUE(terminal.Shows("inner")) << terminal.screen();
  terminal.Type("suspend\n");
  ASSERT_TRUE(terminal.Shows("Stopped")) << terminal.screen();
  terminal.Type("fg\n");
  terminal.Type("echo ag\"\"ain; exit 7\n");
  ASSERT_TRUE(terminal.Shows("again")) << terminal.screen();
  terminal.Type("echo code \"\"$?\n");
  ASSERT_TRUE(terminal.Shows("code 7")) << terminal.screen();
}

TEST_F(JobTest, CtrlCEndsAScriptButNotWhatItRunsInTheBackground) {
  std::ofstream(scratch_ + "/script") << kHold << " &\n"
                                      << "while ! test -s $w/pid; do sleep 0.01; done\n"
                                      << "$b lock $l-2 -- sh -c 'echo $$ > $w/second; exec sleep 600'\n"
                                      << "echo went-on\n";
  Terminal terminal(environment_);
  terminal.Type("sh $w/script\n");
  const pid_t background = ProcessIn("pid");
  const pid_t foreground = ProcessIn("second");
  terminal.Type(kCtrlC);
  terminal.Type("echo code \"\"$?\n");
  ASSERT_TRUE(terminal.Shows("code 130")) << terminal.screen();
  EXPECT_TRUE(IsGone(foreground));
  EXPECT_FALSE(IsGone(background));
  EXPECT_EQ(terminal.screen().find("went-on"), std::string::npos) << terminal.screen();
}

TEST_F(JobTest, CtrlCReachesACommandThatHasMadeAGroupOfItsOwn) {
  Terminal terminal(environment_);
  terminal.Type("$b lock $l -- timeout 600 sh -c 'echo $$ > $w/pid; exec sleep 600'\n");
  const pid_t worker = ProcessIn("pid");
  terminal.Type(kCtrlC);
  terminal.Type("echo code \"\"$?\n");
  ASSERT_TRUE(terminal.Shows("code 130")) << terminal.screen();
  EXPECT_TRUE(IsGone(worker));
  EXPECT_TRUE(IsFree());
}

TEST_F(JobTest, AWarningFromTheBackgroundDoesNotSuspendTheJob) {
  Terminal terminal(environment_);
  terminal.Type("stty tostop; $b lock $l -- sh -c 'sleep 600 & echo $! > $w/below' &\n");
  const pid_t worker = ProcessIn("below");
  ASSERT_TRUE(terminal.Shows("still runs and keeps the lock")) << terminal.screen();
  EXPECT_EQ(StateOf(worker), 'S');
}

TEST_F(JobTest, AScriptGetsTheTerminalBackFromAShellThatWasKilled) {
  std::ofstream(scratch_ + "/script") << "$b lock $l -- bash --norc --noprofile --noediting -ic 'kill -9 $$'\n"
                                      << "echo asks; read x; echo got-$x\n";
  Terminal terminal(environment_);
  terminal.Type("sh $w/script\n");
  ASSERT_TRUE(terminal.Shows("asks")) << terminal.screen();
  terminal.Type("it\n");
  EXPECT_TRUE(terminal.Shows("got-it")) << terminal.screen();
}

TEST_F(JobTest, ACommandIsGivenTheSignalSettingsOfItsStarter) {
  const std::string settings = "env --ignore-signal=INT,HUP,CHLD,USR1 --block-signal=USR2,WINCH ";
  const std::string tell = "grep -E 'Sig(Blk|Ign)' /proc/self/status";
  const Finished direct = Script(settings + tell)->Wait();
  const Finished under = Script(settings + "$b lock $l -- " + tell)->Wait();
  EXPECT_EQ(direct.code, 0) << direct.err;
  EXPECT_EQ(under.code, 0) << under.err;
  for (const char* set : {"SigBlk:\t", "SigIgn:\t"}) {
    EXPECT_EQ(SignalsAfter(under.out, set), SignalsAfter(direct.out, set)) << set;
  }
}

TEST_F(JobTest, ASignalReachesAStoppedCommandAndWhatItHasStarted) {
  const auto holder = Script("exec $b lock $l -- sh -c 'sleep 600 & echo $! > $w/below; echo $$ > $w/pid; wait'");
  const pid_t below = ProcessIn("below");
  const pid_t command = ProcessIn("pid");
  for (const pid_t process : {command, below}) ASSERT_EQ(kill(process, SIGSTOP), 0);
  holder->process().Signal(SIGTERM);
  EXPECT_EQ(holder->Wait().code, 128 + SIGTERM);
  EXPECT_TRUE(IsGone(command));
  EXPECT_TRUE(WaitFor([&] { return IsGone(below); }));
  EXPECT_TRUE(IsFree());
}

// The shell dies of the signal at once. The worker notices that, and then looks whether the lock is still held.
TEST_F(JobTest, AfterEachFatalSignalTheLockStaysUntilTheWorkersAreGone) {
  std::ofstream(scratch_ + "/worker") << "trap '' $1 TERM; echo $$ > $w/worker$1\n"
                                      << "while kill -0 $PPID 2> /dev/null; do sleep 0.01; done\n"
                                      << "$b check \"$BRAMAH_SEQUENCER\" > /dev/null; echo checked $?\n";
  for (const int number :
       {SIGHUP, SIGINT, SIGQUIT, SIGUSR1, SIGUSR2, SIGALRM, SIGTERM, SIGXCPU, SIGXFSZ, SIGVTALRM, SIGPROF, SIGIO, SIGPWR}) {
    const std::string name = std::to_string(number);
    const auto holder = Script("ulimit -c 0; exec env --default-signal $b lock $l -- sh -c 'sh $w/worker " + name + " & wait'");
    const pid_t worker = ProcessIn("worker" + name);
    holder->process().Signal(number);
    const Finished run = holder->Wait();
    EXPECT_EQ(run.code, 128 + number) << run.err;
    EXPECT_EQ(run.out, "checked 0\n") << "signal " << number << ": " << run.err;
    EXPECT_TRUE(IsGone(worker)) << "signal " << number;
  }
  EXPECT_TRUE(IsFree());
}

TEST_F(JobTest, SigtermEndsWorkersInOtherProcessGroupsAndSessions) {
  std::ofstream(scratch_ + "/worker") << "echo $$ > $w/$1; exec sleep 600\n";
  const auto holder = Script("exec $b lock $l -- sh -c 'setsid sh $w/worker below & timeout 600 sh $w/worker timed; true'");
  const pid_t daemon = ProcessIn("below");
  const pid_t timed = ProcessIn("timed");
  holder->process().Signal(SIGTERM);
  EXPECT_EQ(holder->Wait().code, 128 + SIGTERM);
  EXPECT_TRUE(IsGone(timed));
  EXPECT_TRUE(IsGone(daemon));
  EXPECT_TRUE(IsFree());
}

// A warning that nobody reads must not end the holder while a worker runs.
TEST_F(JobTest, TheHolderIgnoresAClosedPipeAndItsCommandDoesNot) {
  const auto holder = Script("exec env --default-signal $b lock $l -- sh -c 'sleep 600 & echo $! > $w/below'");
  const pid_t worker = ProcessIn("below");
  const std::string status = Read("/proc/" + std::to_string(holder->process().pid()) + "/status");
  constexpr uint64_t kPipe = uint64_t{1} << (SIGPIPE - 1);
  EXPECT_EQ(SignalsAfter(status, "SigIgn:") & kPipe, kPipe);
  EXPECT_EQ(SignalsAfter(Read("/proc/" + std::to_string(worker) + "/status"), "SigIgn:") & kPipe, 0U);
  ASSERT_EQ(kill(worker, SIGKILL), 0);
  EXPECT_EQ(holder->Wait().code, 0);
}

// Each worker counts its signals. A later SIGWINCH ends the command, so the holder has dealt with the SIGTERM by then.
TEST_F(JobTest, OneSigtermReachesEachProcessOnceWhoeverItIsSentTo) {
  std::ofstream(scratch_ + "/worker") << "trap 'echo term >> $w/$1' TERM; trap exit WINCH\n"
                                      << "echo $$ > $w/$1-pid; while :; do sleep 0.01; done\n";
  const std::string job = "sh -c 'setsid sh $w/worker outside & sh $w/worker inside & exec sh $w/worker top'";
  for (const std::string locks : {"$b lock $l -- ", "$b lock $l -- $b lock $l-2 -- "}) {
    for (const std::string target : {"holder", "group", "all", "children"}) {
      SCOPED_TRACE(locks + target);
      for (const char* name : {"top", "inside", "outside"}) {
        for (const char* suffix : {"", "-pid"}) fs::remove(scratch_ + "/" + name + suffix);
      }
      const auto holder = Script("exec setsid " + locks + job);
      const std::vector<pid_t> workers = {ProcessIn("top-pid"), ProcessIn("inside-pid"), ProcessIn("outside-pid")};
      const pid_t first = holder->process().pid();
      ASSERT_EQ(kill(target == "group" ? -first : first, SIGTERM), 0);
      for (const pid_t process : target == "all" ? Descendants(first, 0) : std::vector<pid_t>()) kill(process, SIGTERM);
      for (const pid_t child : target == "children" ? Children(first) : std::vector<pid_t>()) {
        EXPECT_EQ(Read("/proc/" + std::to_string(child) + "/cmdline"), "lock-watchdog") << "pkill -f must not match it";
        kill(child, SIGTERM);
      }
      ASSERT_TRUE(WaitFor([&] { return Read(scratch_ + "/outside") == "term\n"; }));
      ASSERT_EQ(kill(first, SIGWINCH), 0);
      ASSERT_TRUE(WaitFor([&] { return IsGone(workers[0]); }));
      ASSERT_EQ(kill(workers[1], SIGWINCH), 0);
      ASSERT_TRUE(WaitFor([&] { return IsGone(workers[1]); }));
      for (const char* name : {"top", "inside", "outside"}) EXPECT_EQ(Read(scratch_ + "/" + name), "term\n") << name;
      EXPECT_FALSE(IsFree());
      kill(workers[2], SIGKILL);
      holder->Wait();
      EXPECT_TRUE(IsFree());
    }
  }
}

TEST_F(JobTest, ASignalToReloadReachesOnlyTheCommand) {
  const auto holder = Script("exec env --default-signal $b elect $l --value a -- sh -c '"
                             "trap \"echo reloads\" HUP; sleep 600 & echo $! > $w/below; while :; do wait; done'");
  const pid_t worker = ProcessIn("below");
  holder->process().Signal(SIGHUP);
  ASSERT_TRUE(WaitFor([&] { return holder->out().ends_with("reloads\n"); }));
  EXPECT_FALSE(IsGone(worker));
  holder->process().Signal(SIGTERM);
  EXPECT_EQ(holder->Wait().code, 128 + SIGTERM);
}

TEST_F(JobTest, BackgroundWorkKeepsTheLockUntilASignalStopsIt) {
  const auto holder = Script("exec $b lock $l -- sh -c 'setsid sleep 600 & echo $! > $w/below'");
  const pid_t worker = ProcessIn("below");
  const std::string named = "but process " + std::to_string(worker) + " (sleep) still runs and keeps the lock";
  ASSERT_TRUE(WaitFor([&] { return holder->err().find(named) != std::string::npos; })) << holder->err();
  EXPECT_FALSE(IsFree());
  holder->process().Signal(SIGTERM);
  EXPECT_EQ(holder->Wait().code, 0);
  EXPECT_TRUE(IsGone(worker));
  EXPECT_TRUE(IsFree());
}

TEST_F(JobTest, ACommandThatSucceedsMayLeaveADaemonBehind) {
  std::ofstream(scratch_ + "/daemon") << "echo $$ > $w/below; for fd in /proc/$$/fd/*; do eval \"exec ${fd##*/}>&-\"; done\n"
                                      << "exec sleep 600\n";
  EXPECT_EQ(Script("$b lock $l -- setsid -f bash $w/daemon")->Wait().code, 0);
  EXPECT_FALSE(IsGone(ProcessIn("below")));
  EXPECT_TRUE(IsFree());
}

TEST_F(JobTest, AJobThatIsStoppedEndsEvenIfItIgnoresSigterm) {
  for (const auto& [verb, end, code] : {std::tuple("lock", "exit 3", 3), std::tuple("lock", "kill -9 $$", 137),
                                        std::tuple("elect --value a", "exit 0", 0),
                                        std::tuple("lock --hold-at-most 1s", "wait", 124)}) {
    fs::remove(scratch_ + "/below");
    const std::string command = std::string("sh -c 'trap \"\" TERM; setsid sleep 600 & echo $! > $w/below; ") + end + "'";
    EXPECT_EQ(Script(std::string("$b ") + verb + " --kill-after 100ms $l -- " + command)->Wait().code, code) << verb << end;
    EXPECT_TRUE(IsGone(ProcessIn("below"))) << verb << end;
    EXPECT_EQ(Run({"lock", "--try", kLock, "--", "true"}).code, 0) << "there is no lock-delay";
  }
}

TEST_F(JobTest, AFullPipeDelaysNeitherAStartNorAnExit) {
  const std::string full = "mkfifo $w/pipe; exec 3<> $w/pipe; dd if=/dev/zero of=$w/pipe oflag=nonblock bs=1 2> /dev/null; ";
  EXPECT_EQ(
      Script(full + "$b elect --value a --hold-at-most 1s $l -- sh -c 'echo $$ > $w/pid; exec sleep 600' >&3 2>&3")->Wait().code,
      124);
  EXPECT_TRUE(IsGone(ProcessIn("pid")));
  EXPECT_TRUE(IsFree());
}

TEST_F(JobTest, AWaiterLeavesTheQueueWithEachFatalSignalAndRejoinsItAfterARemoval) {
  const auto waiters = [this] { return json::parse(Run({"stat", "-o", "json", kLock}).out)["lock_waiters"]; };
  const auto holder = Script("exec $b lock --lease 2s --lock-delay 0s $l -- sh -c 'echo $$ > $w/pid; exec sleep 600'");
  ProcessIn("pid");
  for (const int number : {SIGHUP, SIGINT, SIGQUIT, SIGUSR1, SIGPIPE, SIGALRM, SIGTERM, SIGXCPU, SIGRTMIN + 1}) {
    const auto waiter = Script("exec env --default-signal $b lock $l -- true");
    ASSERT_TRUE(WaitFor([&] { return waiters() == 1; }));
    waiter->process().Signal(number);
    EXPECT_EQ(waiter->Wait().code, 128 + number);
    EXPECT_EQ(waiters(), 0) << number;
  }
  const auto standby = Start({"elect", "--timeout", "1m", "--value", "b", kLock, "--", "true"});
  ASSERT_TRUE(WaitFor([&] { return waiters() == 1; }));
  ASSERT_EQ(Run({"rm", "--force", kLock}).code, 0);
  EXPECT_EQ(holder->Wait().code, 76);
  EXPECT_EQ(standby->Wait().code, 0);
}

TEST_F(JobTest, OnlyALivePrimaryIsPrinted) {
  EXPECT_EQ(Run({"primary", kLock}).code, 75);
  const Finished inside = Script("$b elect --value host-a $l -- $b primary $l")->Wait();
  EXPECT_TRUE(inside.out.ends_with("\nhost-a\n")) << inside.out << inside.err;
  const Finished after = Run({"primary", kLock});
  EXPECT_EQ(after.code, 75);
  EXPECT_EQ(after.out, "");
}

TEST_F(JobTest, WithoutProcNothingIsLockedOrRun) {
  const std::string hidden = "unshare --map-root-user --mount sh -c 'mount -t tmpfs none /proc && exec \"$@\"' sh ";
  const Finished version = Script(hidden + "$b --version")->Wait();
  if (version.code != 0 || !version.err.empty()) GTEST_SKIP() << "this needs a mount namespace, and no sanitizer";
  const Finished run = Script(hidden + "$b lock $l -- echo ran")->Wait();
  EXPECT_EQ(run.code, 78);
  EXPECT_EQ(run.out, "");
  EXPECT_EQ(run.err.find("bramah: cannot_supervise: "), 0U) << run.err;
  EXPECT_EQ(Run({"stat", kLock}).code, 75);
}

// Its process would be root's under sudo. Here `bramah` runs as nobody and passes on the capabilities to change the user, so the test
// needs no setuid file, which a killed test would leave behind.
TEST_F(JobTest, SaysAtOnceThatItCannotStopWhatRunsAsAnotherUser) {
  // Sanitizers report on standard error here, because nobody may not enter the folder of their reports.
  const std::string as_nobody =
      "unset ASAN_OPTIONS UBSAN_OPTIONS TSAN_OPTIONS; "
      "exec setpriv --reuid=65534 --regid=65534 --clear-groups --inh-caps=+setuid,+setgid --ambient-caps=+setuid,+setgid ";
  const std::string as_root = "setpriv --reuid=0 --regid=0 --clear-groups ";
  if (Script(as_nobody + as_root + "true")->Wait().code != 0) GTEST_SKIP() << "only root can be two users, and not in a sandbox";
  // By descriptor, because other users may not enter the folder of the binary.
  if (Script(as_nobody + "/proc/self/fd/9 9< $b --version")->Wait().code == 127)
    GTEST_SKIP() << "others cannot read its libraries";
  const auto holder = Script(as_nobody + "/proc/self/fd/9 9< $b lock --lock-delay 1ms $l -- " + as_root +
                             "sh -c 'echo $$ > $w/pid; exec sleep 600'");
  const pid_t command = ProcessIn("pid");
  EXPECT_TRUE(WaitFor([&] { return holder->err().find("bramah: warning: process ") == 0; })) << holder->err();
  holder->process().Signal(SIGSTOP);  // the lease runs out
  ASSERT_TRUE(WaitFor([&] { return IsFree(); }));
  holder->process().Signal(SIGCONT);
  const std::string lost = "\nbramah: lock_lost: the lock on /ls/local/l is lost or uncertain: process ";
  EXPECT_TRUE(WaitFor([&] { return holder->err().find(lost) != std::string::npos; })) << holder->err();
  EXPECT_TRUE(holder->process().running());
  ASSERT_EQ(kill(command, SIGKILL), 0);
  EXPECT_EQ(holder->Wait().code, 76);
}

TEST_F(JobTest, NothingThatACommandHasStartedSurvivesAKillOfTheHolderOrItsWatchdog) {
  std::ofstream(scratch_ + "/worker") << "echo $$ > $w/below; exec env -i sleep 600 64<&-\n";
  for (const bool kills_watchdog : {false, true}) {
    SCOPED_TRACE(kills_watchdog);
    for (const char* const name : {"/below", "/parent"}) fs::remove(scratch_ + name);
    const auto holder = Script(
        "exec $b lock --token $w/token --lock-delay 1ms $l -- "
        "sh -c '(setsid bash $w/worker &); echo $PPID > $w/parent; exec sleep 600'");
    const pid_t below = ProcessIn("below");
    const pid_t watchdog = ProcessIn("parent");
    ASSERT_EQ(kill(kills_watchdog ? watchdog : holder->process().pid(), SIGKILL), 0);
    EXPECT_EQ(holder->Wait().code, 128 + SIGKILL);
    EXPECT_TRUE(WaitFor([&] { return IsGone(below) && IsGone(watchdog); }));
    const Finished taken = Run({"lock", "--token", scratch_ + "/token", "--timeout", "30s", kLock, "--", "true"});
    EXPECT_EQ(taken.code, 0) << taken.err;
  }
}

TEST_F(JobTest, ASignalToTheCommandsParentReachesTheHolder) {
  EXPECT_EQ(Script("exec env --default-signal $b lock $l -- sh -c 'kill $PPID; exec sleep 600'")->Wait().code, 128 + SIGTERM);
  EXPECT_TRUE(IsFree());
}

// The logger waits for the end of a pipe that the holder keeps open.
TEST_F(JobTest, TheHolderDoesNotWaitForALoggerThatItHasInherited) {
  EXPECT_EQ(Script("exec bash -c 'exec > >(cat); exec $b lock $l -- sh -c \"exit 255\"'")->Wait().code, 255);
  EXPECT_TRUE(IsFree());
}

// If the holder and its watchdog are killed together, the command dies, but what it had started does not.
TEST_F(JobTest, WhatAKilledRunHasLeftKeepsTheNextOneAway) {
  // A worker may drop either of the two things that it inherits: the open token file, or the environment.
  for (const std::string worker : {"exec sleep 600", "exec sleep 600 64<&-", "exec env -i sleep 600"}) {
    SCOPED_TRACE(worker);
    for (const char* const name : {"/below", "/parent"}) fs::remove(scratch_ + name);
    std::ofstream(scratch_ + "/worker") << "echo $$ > $w/below; " << worker << "\n";
    const auto holder =
        Script("exec $b lock --token $w/token --lock-delay 1ms $l -- sh -c 'echo $PPID > $w/parent; bash $w/worker & wait'");
    const pid_t below = ProcessIn("below");
    ASSERT_TRUE(WaitFor([&] { return Read("/proc/" + std::to_string(below) + "/comm") == "sleep\n"; }));
    holder->process().Signal(SIGSTOP);
    ASSERT_TRUE(WaitFor([&] { return StateOf(holder->process().pid()) == 'T'; }));
    ASSERT_EQ(kill(ProcessIn("parent"), SIGKILL), 0);
    holder->process().Signal(SIGKILL);
    EXPECT_EQ(holder->Wait().code, 128 + SIGKILL);
    const std::vector<std::string> again = {"lock", "--token", scratch_ + "/token", "--timeout", "8s", kLock, "--", "true"};
    const Finished refused = Run(again);
    EXPECT_EQ(refused.code, 75);
    EXPECT_EQ(refused.err.find("bramah: token_in_use: process " + std::to_string(below) + " (sleep) uses "), 0u) << refused.err;
    ASSERT_EQ(kill(below, SIGKILL), 0);
    const Finished taken = Run(again);
    EXPECT_EQ(taken.code, 0) << taken.err;
  }
}

TEST_F(JobTest, ACopyOfTheTokenFileDoesNotTakeTheLockFromARunningCommand) {
  const auto holder = Script("exec $b lock --token $w/token $l -- sh -c 'echo $$ > $w/pid; exec sleep 600'");
  const pid_t command = ProcessIn("pid");
  fs::copy_file(scratch_ + "/token", scratch_ + "/copy");
  const Finished refused = Run({"lock", "--token", scratch_ + "/copy", "--timeout", "8s", kLock, "--", "true"});
  EXPECT_EQ(refused.code, 75);
  EXPECT_EQ(refused.err.find("bramah: token_in_use: process " + std::to_string(command) + " "), 0u) << refused.err;
  EXPECT_FALSE(IsGone(command));
  EXPECT_FALSE(IsFree());
}

TEST_F(CellTest, ALockWaitsForItsCellAndSaysSoOnce) {
  const std::vector<std::string> cell = {"-n", "1", "--dir", scratch_ + "/cell"};  // which keeps its ports
  ASSERT_NO_FATAL_FAILURE(Up(cell));
  cell_->process().Signal(SIGTERM);
  ASSERT_EQ(cell_->Wait().code, 0);
  const auto waiter = Start({"lock", "/ls/local/l", "--", "echo", "held"});
  EXPECT_EQ(Run({"lock", "--timeout", "200ms", "/ls/local/l", "--", "true"}).code, 69);
  const std::string said = "bramah: warning: no master answers at " + environment_["BRAMAH_ENDPOINTS"] + " since ";
  ASSERT_TRUE(WaitFor([&] { return waiter->err().find(said) == 0; })) << waiter->err();
  ASSERT_NO_FATAL_FAILURE(Up(cell));
  const Finished run = waiter->Wait();
  EXPECT_EQ(run.code, 0) << run.err;
  EXPECT_EQ(run.out, "held\n");
  EXPECT_EQ(CountLines(run.err, "bramah: "), 1u) << run.err;
}

// Its session is granted the lock later, and expires. Who never ran anything under a lock has left nothing to wait for.
TEST_F(JobTest, WhoWasKilledWhileItWaitedLeavesNoLockDelay) {
  const auto holder = Script("exec " + std::string(kHold));
  const pid_t command = ProcessIn("pid");
  const auto waiter = Start({"lock", "--lock-delay", "60s", kLock, "--", "true"});
  ASSERT_TRUE(WaitFor([&] { return json::parse(Run({"stat", "-o", "json", kLock}).out)["lock_waiters"] == 1; }));
  waiter->process().Signal(SIGKILL);
  EXPECT_EQ(waiter->Wait().code, 128 + SIGKILL);
  ASSERT_EQ(kill(command, SIGTERM), 0);
  EXPECT_EQ(holder->Wait().code, 128 + SIGTERM);
  const Finished next = Run({"lock", "--timeout", "40s", kLock, "--", "true"});
  EXPECT_EQ(next.code, 0) << next.err;
}

TEST_F(JobTest, WhatACommandStartsFindsTheCell) {
  const std::string endpoints = environment_["BRAMAH_ENDPOINTS"];
  const Finished run = Bramah({"--endpoints", endpoints, "--principal", "ann", "lock", kLock, "--", "sh", "-c",
                               "echo $BRAMAH_PRINCIPAL; exec " + BramahPath() + " stat -o json " + kLock});
  ASSERT_EQ(run.code, 0) << run.err;
  EXPECT_EQ(run.out.substr(0, 4), "ann\n");
  EXPECT_EQ(json::parse(run.out.substr(4))["lock_mode"], "exclusive");
}

TEST_F(JobTest, OnlyABusyLockGivesTheConflictExitCodeAlsoDuringAMinimumHold) {
  const std::string ran = scratch_ + "/ran";
  const auto first = Start({"lock", kLock, "--hold-at-least", "1h", "--", "sh", "-c", "echo $$ > " + ran + "; exit 3"});
  ASSERT_TRUE(WaitFor([&] { return Read(ran).ends_with('\n') && StateOf(std::stoi(Read(ran))) == 0; }));
  first->process().Signal(SIGUSR1);
  const Finished skipped = Run({"lock", kLock, "--try", "--conflict-exit-code", "0", "--", "echo", "second"});
  EXPECT_EQ(skipped.code, 0);
  EXPECT_EQ(skipped.out + skipped.err, "");
  EXPECT_EQ(Run({"lock", kLock, "--try", "--conflict-exit-code", "9", "--", "true"}).code, 9);
  EXPECT_EQ(Run({"lock", kLock, "--timeout", "2s", "--conflict-exit-code", "9", "--", "true"}).code, 9);
  EXPECT_EQ(Run({"lock", kLock, "--try", "--conflict-exit-code", "9", "--permits", "2", "--", "true"}).code, 75);
  EXPECT_EQ(Run({"lock", "/ls/local/none/f", "--try", "--conflict-exit-code", "9", "--", "true"}).code, 75);
  first->process().Signal(SIGTERM);
  EXPECT_EQ(first->Wait().code, 3);
  EXPECT_EQ(Run({"lock", kLock, "--try", "--hold-at-least", "100ms", "--", "true"}).code, 0);
}

TEST_F(JobTest, AnOutageThatBeginsDuringTheWaitIsNoConflict) {
  const auto shows = [this](const char* field) {
    return json::parse(Run({"locks", "list", "-o", "json"}).out).value(json::json_pointer(field), 0) == 1;
  };
  const auto holder = Start({"lock", kLock, "--", "sleep", "600"});
  ASSERT_TRUE(WaitFor([&] { return Run({"lock", kLock, "--try", "--conflict-exit-code", "9", "--", "true"}).code == 9; }));
  const std::vector<pid_t> replicas = ReplicaProcesses();
  const auto waiter = Start({"lock", kLock, "--timeout", "6s", "--conflict-exit-code", "0", "--", "true"});
  ASSERT_TRUE(WaitFor([&] { return shows("/locks/0/waiter_count"); }));
  SignalAll(replicas, SIGSTOP);
  EXPECT_NE(waiter->Wait().code, 0);
  SignalAll(replicas, SIGCONT);
}

}  // namespace
}  // namespace bramah::cli
