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
#include "bramah/handle.h"
#include "cell_map.h"
#include "process.h"

namespace gikv {

class Master : public Process {
 public:
  explicit Master(Host& host) : Process(host) {}
  const CellMap& map() const { return map_; }

 protected:
  void Opened() override;
  void Asked(const Message& question) override;
  void Look() override;

 private:
  // Is listed in the directory of that name as long as the session lasts.
  void Join(const std::string& group, std::optional<bramah::Handle> Master::*member);
  void Compete();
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
  std::optional<bramah::Handle> process_;  // where users find it
  std::optional<bramah::Handle> slave_;    // as long as it is no master
  std::optional<bramah::Lock> master_;
  bool competes_ = false;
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
