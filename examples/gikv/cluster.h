// Cluster: the processes of GIKV on this machine, as an operator starts, sees and kills them. Those that it starts end with it.
#ifndef GIKV_CLUSTER_H_
#define GIKV_CLUSTER_H_

#include <optional>
#include <string>
#include <vector>

#include "bramah/client.h"
#include "gikv.pb.h"

namespace gikv {

// What came of a command, for a person: some lines or none, or one line of cause and remedy.
using Report = absl::StatusOr<std::string>;

class Cluster {
 public:
  Cluster();
  Cluster(const Cluster&) = delete;
  ~Cluster();

  // Each of these blocks until the cell shows its effect.
  Report Start(int workers);
  Report AddMaster();
  Report AddWorker();
  Report KillMaster();
  Report KillPrimary(int worker);
  Report KillViewServer(int worker);
  // Gives up what only this dead worker knew.
  Report Forget(int worker);

  Report List();
  // The ring that is in force. kNotFound: nothing runs.
  absl::StatusOr<Ring> ReadRing();

 private:
  absl::Status Connect();
  // REQUIRES for all below: Connect or ReadRing has succeeded. What is missing in the cell counts as empty.
  absl::StatusOr<std::vector<std::string>> NamesIn(const std::string& directory);
  absl::StatusOr<std::string> ContentsOf(const std::string& path);
  absl::StatusOr<bool> IsLocked(const std::string& path);
  absl::StatusOr<View> ViewOf(int worker);
  // Who was elected last.
  absl::StatusOr<std::string> MasterName();
  absl::StatusOr<bool> Runs();
  // Whether the ring has settled with so many workers at least, each with both backups.
  absl::StatusOr<bool> IsComplete(int workers);
  absl::Status Clear();
  absl::Status Launch(const std::string& role);
  // Sends SIGKILL to the process whose card is in this file. `who` is for people.
  absl::Status Kill(const std::string& path, const std::string& who);

  int lifeline_ = -1;  // whoever reads from this hears when this process is gone
  int end_ = -1;       // the other end
  std::optional<bramah::Session> session_;
};

}  // namespace gikv

#endif  // GIKV_CLUSTER_H_
