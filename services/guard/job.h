// Job: all decisions about the processes that run under a lock. Pure.
//
// The job is a command and all its descendants, in any process group or session. Its lock is released only when it is gone.
// Stopping it means one SIGTERM to each process, a grace period, and SIGKILL.
//
//   A signal reaches the holder.      SIGTERM goes to each process, and any other signal to the command. Those that the sender
//                                     has reached are skipped.
//   The command ends after SIGTERM    The rest is awaited. A further such signal stops it.
//   or Ctrl-C.
//   The command exits with 0.         The rest is awaited, except daemons, and a signal stops it. With `stops_rest`, it is
//   stopped. The command ends otherwise.       The rest is stopped. The hold has lasted too long.     The job is stopped. The
//   lock may soon be lost.        The job is stopped, so that it is dead before another session may get the lock.
//
// The lock-delay is for what cannot be stopped: requests that the job has sent.
#ifndef BRAMAH_SERVICES_GUARD_JOB_H_
#define BRAMAH_SERVICES_GUARD_JOB_H_

#include <cstdint>
#include <map>
#include <vector>

#include "core/base/time.h"

namespace bramah::guard {

// A sender has reached all processes that it means within this time.
inline constexpr Duration kSignalSpread = 100 * kMillisecond;

// What the client library believes right now.
struct Belief {
  Time lease_end = 0;              // Until then the lock is certain, by the local clock.
  bool keepalive_overdue = false;  // A response was due and has not come.
};

// The times that follow from the session's lease.
struct GuardTimes {
  // They shrink in proportion for a lease below 12 s. 0 means that lease.
  static GuardTimes For(Duration lease);
  // Returns whether the holder has to be told to stop. A lease that only runs down is not in danger, because a healthy session's
  // KeepAlive is answered in time.
  bool IsNoticeDue(Time now, const Belief& belief) const;
  // Returns for how long a holder may sleep that has to wake before its notice is due, and at `wake_at`. It must also wake when
  // the lock is lost. The result is only half of the time that is left, so a slow clock may measure it.
  Duration Sleep(Time now, const Belief& belief, Time wake_at) const;

  Duration notice = 0;  // From SIGTERM to SIGKILL, if the lock may be lost.
  Duration margin = 0;  // SIGKILL is sent at least so long before the lease ends.
  Duration look = 0;    // The longest time between two steps while anything is under way.
  Duration rest = 0;    // The same otherwise. The watchdog learns of a renewal up to so much later.
};

struct JobRules {
  Duration grace = 10 * kSecond;   // From SIGTERM to SIGKILL, if the lock is safe.
  Duration hold_at_least = 0;      // From the start, even if the job is gone sooner.
  Duration hold_at_most = kNever;  // The job is stopped so long after its start.
  bool stops_rest = false;         // Nothing outlives a command that exits with 0.
};

// The processes that report the signals which they get.
enum class Listener : uint8_t {
  kHolder,
  kWitness,   // It is in the holder's process group.
  kWatchdog,  // It is outside that group, and stands in for the holder as the command's parent.
};

// The processes of the job that the sender of a signal has reached by itself.
enum class Reach : uint8_t { kNobody, kGroup, kEverybody };

struct Facts {
  enum Command : uint8_t { kRuns, kSucceeded, kFailed };
  // What is left of the job. A daemon has a session of its own, and has closed a descriptor that it has inherited.
  enum Rest : uint8_t { kWork, kOnlyDaemons, kNothing };

  Belief belief;
  Command command = kRuns;
  Rest rest = kWork;
  bool watchdog_kills = false;  // The watchdog has found the job alive at its deadline, or has died.
};

struct Delivery {
  friend bool operator==(const Delivery&, const Delivery&) = default;

  int signal = 0;  // SIGTERM is for each process, followed by SIGCONT. Any other is for the command.
  Reach skips = Reach::kNobody;
};

struct Orders {
  std::vector<Delivery> deliveries = {};
  bool kill = false;            // Send SIGKILL to each process.
  bool name_awaited = false;    // Say who keeps the lock although the command has ended.
  bool name_survivors = false;  // Say who has outlived SIGKILL.
  bool end = false;             // The hold is over.
};

// Returns whether the signal is a request to end: SIGTERM, SIGINT, SIGHUP or SIGQUIT.
bool AsksToEnd(int signal);

class Job {
 public:
  // The command has started at `now`.
  Job(Time now, const JobRules& rules, const GuardTimes& times) : rules_(rules), times_(times), began_at_(now) {}

  // Records a signal. Returns true if it is the first report of it, which a step settles after kSignalSpread.
  bool Hear(Time now, int signal, Listener listener);
  // Call it whenever something has happened, and after Sleep at the latest, until it orders the end.
  Orders Step(Time now, const Facts& facts);
  // Returns for how long nothing is due after a step with these facts.
  Duration Sleep(Time now, const Facts& facts) const;

  // Whether the job was stopped because the lock was not certain. That lock has to be abandoned instead of released.
  bool lost() const { return lost_; }
  // Whether the job was stopped because of `hold_at_most`.
  bool timed_out() const { return timed_out_; }

 private:
  enum class Phase : uint8_t { kRuns, kAwaitsRest, kStops, kGone };
  // The reports of one signal. Repetitions within kSignalSpread are the same request, as timeout(1) and systemd send it.
  struct Reports {
    Time since = 0;
    bool holder = false;
    bool witness = false;
    bool watchdog = false;
  };

  bool IsGone(const Facts& facts) const;
  void FollowLease(Time now, const Facts& facts, Orders& orders);
  void SettleSignals(Time now, Orders& orders);
  void OnSignal(Time now, int signal, Reach reach, Orders& orders);
  void FollowCommand(Time now, const Facts& facts, Orders& orders);
  // Sends SIGTERM unless the job is being stopped already, and SIGKILL at `kill_at` at the latest.
  void Stop(Time now, Time kill_at, Orders& orders, Reach skips = Reach::kNobody);

  JobRules rules_;
  GuardTimes times_;
  Time began_at_;
  Phase phase_ = Phase::kRuns;
  std::map<int, Reports> unsettled_;  // By signal.
  Time ended_at_ = kNever;            // When the end of the command was first seen.
  Time kill_at_ = kNever;
  bool asked_ = false;    // SIGTERM or Ctrl-C has reached the job.
  bool hurried_ = false;  // A signal has ended the minimum hold.
  bool lost_ = false;
  bool timed_out_ = false;
  bool named_awaited_ = false;
  bool named_survivors_ = false;
};

}  // namespace bramah::guard

#endif  // BRAMAH_SERVICES_GUARD_JOB_H_
