// Store: a process that keeps the records of one worker, as its primary or as a backup.
#ifndef GIKV_STORE_H_
#define GIKV_STORE_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "bramah/client.h"
#include "bramah/handle.h"
#include "cell_map.h"
#include "home.h"
#include "process.h"
#include "records.h"
#include "replicator.h"

namespace gikv {

class Store : public Process {
 public:
  Store(bramah::SimulatedHost& host, Launcher launcher, int worker) : Process(host, std::move(launcher)), worker_(worker) {}

 protected:
  void Named() override { map_.Follow(); }
  void Opened() override;
  void Asked(const Message& question) override;
  void Look() override;

 private:
  std::string FileOf(const std::string& name) const { return DirectoryOf(worker_) + "/" + name; }
  void Join();
  void FollowBackups();
  bool IsNeeded() const;
  bool MayLead(const View& view) const;
  void Compete();
  void Lead(const std::shared_ptr<bramah::Lock>& lock, const absl::StatusOr<bramah::File>& file);
  void StepDown();
  // Whether this process surely is the primary now; the other: and its ring is in force.
  bool leads() const { return primary_.has_value() && primary_->held(); }
  bool serves() const { return leads() && ring_lock_.has_value() && ring_lock_->held(); }
  void OpenRing();
  void LockRing();
  void GiveRingUp();
  void BeginHome();

  const int worker_;
  CellMap map_{*this};
  Records records_;
  Replicator replicator_{*this, records_};
  Home home_{*this, map_, records_, replicator_, worker_};

  std::optional<bramah::Handle> member_;  // of the worker, for all to see
  bool removed_ = false;                  // that file, by the master; the view server may have been away just for a moment
  std::optional<bramah::Subscription> backups_;
  bool competes_ = false;
  std::optional<bramah::Lock> primary_;  // and surely has everything
  // Whoever serves shares the lock of the ring; whoever changes the ring has it alone. So all serve by the same ring.
  std::optional<bramah::Handle> ring_file_;
  std::optional<bramah::Lock> ring_lock_;
  bool ring_wanted_ = false;  // by who changes it
  Ring ring_;                 // as it was read under the lock
  uint64_t turn_ = 0;         // rises whenever a lock is given up: what was asked under it does not count any more
  int looks_in_vain_ = 0;     // since it was last needed
};

}  // namespace gikv

#endif  // GIKV_STORE_H_
