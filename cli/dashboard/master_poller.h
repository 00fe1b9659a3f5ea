// MasterPoller: reads the locks and sessions of a cell on a thread of its own, in one session with the user's rights. Its
// requests take no log entries.
#ifndef BRAMAH_CLI_DASHBOARD_MASTER_POLLER_H_
#define BRAMAH_CLI_DASHBOARD_MASTER_POLLER_H_

#include <atomic>
#include <mutex>
#include <thread>

#include "cli/client/session.h"
#include "cli/dashboard/live_table.h"

namespace bramah::cli {

class MasterPoller {
 public:
  explicit MasterPoller(Context context);
  MasterPoller(const MasterPoller&) = delete;
  // Ends the session.
  ~MasterPoller();

  // Adds "locks" and "sessions" as they were read last. The master is asked only while this is being called. Thread-safe.
  void AddTo(Time now, nlohmann::ordered_json& data);

 private:
  void Run();
  std::optional<Failure> PollOneSession();
  void Poll(CellSession& session);
  // Keeps the old rows, with the problem, if the request fails. False if no master responds; both tables then say so.
  bool Read(CellSession& session, v1::CommandKind kind, LiveTable& table);

  Context context_;
  std::atomic<bool> stopping_ = false;
  std::atomic<Time> watched_at_ = 0;
  std::mutex mutex_;  // of the tables
  LiveTable locks_{{"path", "state", "for", "principal", "session", "client"}};
  LiveTable sessions_{{"session", "principal", "client", "lease left", "handles", "locks", "waits", "state"}};
  std::thread thread_;  // last: it uses all of the above
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_DASHBOARD_MASTER_POLLER_H_
