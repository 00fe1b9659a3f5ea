// Child processes that never outlive what protects them: killed when the parent dies.
//
// Who is in which process group, session and terminal. `bramah lock P -- CMD` moves nobody: bramah and CMD stay where whoever
// started bramah has put it, as under flock or sudo, so that terminals and shells treat both as the one job they are.
//
//   started by               group of bramah and CMD          what follows
//   a shell with job control its job, with the rest of the    Keys (Ctrl-C, Ctrl-\, Ctrl-Z) and reading in the background
//                            pipeline; `fg` gives it the      reach all of them at once; `fg` and `bg` continue all.
//                            terminal, `&` and `bg` do not
//   a script, and what it    the script's; no job control     As above, the script itself included. `&`: SIGINT and SIGQUIT
//   starts with `&`                                           are ignored, and stay so for both.
//   ssh -t, a terminal's     its own, or the shell's; bramah  Nobody could continue them, so Ctrl-Z does nothing. A closed
//   command                  may lead the session             terminal may tell bramah alone, which hands SIGHUP on.
//   ssh without -t, cron,    whatever they made; no terminal  Signals come from processes only.
//   setsid, a supervisor
//   nohup                    as without it                    SIGHUP is ignored by both.
//
// services/guard/job.h says which signals bramah hands on.
// CMD may start others that leave the group (an interactive shell makes a group of every job). All of them are found by
// their descent from the watchdog (cli/lock/watchdog.h), which is CMD's parent and has a session of its own.
// The replicas of `cell up` have groups of their own (`own_group`): a Ctrl-C reaches `cell up`, which ends them in order.
#ifndef BRAMAH_CLI_PROCESS_PROCESS_H_
#define BRAMAH_CLI_PROCESS_PROCESS_H_

#include <sys/types.h>

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace bramah::cli {

// "process 123 (sudo)": for messages.
std::string NameOf(pid_t process);

// Gives this process, a fork, another name and command line, so that pkill and its like do not take it for its parent. The
// line is cut to the length of the original one.
void Rename(const std::string& name, const std::string& arguments = "");

// Closes all descriptors from `first` on, except one.
void CloseFiles(int first, int except = -1);

// Both take the wait status of a process that has ended. The first returns its exit code, or 128 + n if signal n ended it.
int ExitCodeOfEnd(int status);
// Returns "exit code 3" or "signal 9 (Killed)".
std::string DescribeEnd(int status);

struct SpawnOptions {
  std::vector<std::string> argv;                   // argv[0] is looked up in PATH
  std::map<std::string, std::string> environment;  // added to the own one
  bool own_group = false;                          // signals of the terminal reach only the parent, which passes them on
  std::set<std::string> unset = {};                // variables of the own environment that it does not get
};

// One child. Not copyable; it does not kill the child when destroyed.
class Process {
 public:
  // Forks and executes. An errno if the program could not be run; 0 otherwise. The program is given the signal mask and ignores
  // the signals that this one was started with, whatever this one has made of them. REQUIRES: not started.
  int Start(const SpawnOptions& options);

  bool running() const { return pid_ > 0 && !status_.has_value(); }
  pid_t pid() const { return pid_; }
  // To the child's group if it has its own, else to the child. Nothing if it has ended.
  void Signal(int signal);
  // Reaps if the child has ended; true if it has, now or earlier. Does not block.
  bool Poll();
  // Whether it is stopped.
  bool IsStopped() const;
  // These are the functions above for the child. REQUIRES: Poll() returned true.
  int exit_code() const { return ExitCodeOfEnd(*status_); }
  std::string DescribeEnd() const { return cli::DescribeEnd(*status_); }

 private:
  pid_t pid_ = 0;
  bool own_group_ = false;
  std::optional<int> status_;
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_PROCESS_PROCESS_H_
