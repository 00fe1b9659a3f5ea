// Partition: which replicas of a cell on this machine hear each other. `cell up` decides, and its replicas ask at every message.
//
// It lies in memory that they share: a file without a name, of which the replicas inherit the descriptor. So nobody but the
// `cell up` that started them can change it, no message can, and a replica that is paused is cut off as quickly as the others.
#ifndef BRAMAH_CLI_SERVER_PARTITION_H_
#define BRAMAH_CLI_SERVER_PARTITION_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>

namespace bramah::cli {

class Partition {
 public:
  // Nobody is cut off. The descriptor is inherited by every process that this one starts.
  Partition();
  Partition(const Partition&) = delete;
  ~Partition();

  // What another process has made; null if that is not what `fd` is.
  static std::unique_ptr<Partition> Inherit(int fd);
  int fd() const { return fd_; }

  // Replicas hear each other if they are in one group. Who is not named is in group 0.
  void Set(const std::map<uint32_t, uint32_t>& groups);
  uint32_t GroupOf(uint32_t replica) const;
  bool Separates(uint32_t one, uint32_t other) const { return GroupOf(one) != GroupOf(other); }

 private:
  // A number and its group; 0: nobody. The first 0 is the end.
  using Seat = std::atomic<uint64_t>;
  static constexpr size_t kSeats = 64;  // a cell has far fewer replicas
  static_assert(Seat::is_always_lock_free);

  explicit Partition(int fd);

  const int fd_;
  Seat* seats_ = nullptr;
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_SERVER_PARTITION_H_
