// Master: one of several processes that know the way. Each passes questions of users on to the home of their key; one of them,
// who has the lock, also decides which workers are on the ring.
#ifndef GIKV_MASTER_H_
#define GIKV_MASTER_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "bramah/client.h"
#include "cell_map.h"
#include "process.h"

namespace gikv {

class Master : public Process {
 public:
  using Process::Process;
  const CellMap& map() const { return map_; }

 protected:
  void Named() override;
  void Opened() override { changes_ = false; }
  void Asked(const Message& question) override;
  void Look() override;

 private:
  std::vector<int> Present() const;
  std::vector<int> Survivors() const;
  void AskWhoHasAPrimary();
  void ChangeRing();
  void AskWhoHasSettled();
  void ForgetWhoHasSettled();
  void Relax();
  void Clean();
  void Remove(int worker, const std::shared_ptr<bramah::Lock>& primary);

  CellMap map_{*this};
  std::optional<bramah::Subscription> process_;  // where users find it
  std::optional<bramah::Subscription> slave_;    // as long as it is no master
  std::optional<bramah::Subscription> candidate_;
  bool master_ = false;
  bool changes_ = false;          // the ring
  std::vector<int> wanted_;       // workers, as of the last look
  uint64_t asked_ring_ = 0;       // who of this ring has settled?
  std::set<uint64_t> questions_;  // about that
  std::set<int> settled_;         // workers
  // Workers; known only while none is present.
  std::set<int> without_primary_;
  uint64_t looks_ = 0;
};

}  // namespace gikv

#endif  // GIKV_MASTER_H_
