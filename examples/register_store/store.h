// Store: one of the three processes of a replicated key-value store. README.md explains the protocol.
#ifndef REGISTER_STORE_STORE_H_
#define REGISTER_STORE_STORE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "bramah/process.h"
#include "bramah/session_keeper.h"
#include "wal.h"

namespace register_store {

inline constexpr int kProcesses = 3;

class Store : public bramah::SimulatedProcess {
 public:
  // Gets the value, or kUnavailable if the process does not lead or has lost its lock. A put may then still take effect.
  using Done = std::function<void(const absl::StatusOr<std::string>& value)>;

  // `options` are those of the sessions with the cell.
  explicit Store(bramah::SimulatedHost& host, const bramah::Options& options = {});

  // Whether this process leads, and has taken over from its predecessors.
  bool serves() const { return fence_ != 0 && IsMajority(promised_by_); }
  // Keys and values contain no spaces or line breaks. A key that was never put has the value "".
  void Put(const std::string& key, const std::string& value, Done done);
  void Get(const std::string& key, Done done);

  void Heard(int from, const std::string& message) override;
  std::string Owes() const override;
  std::map<std::string, std::string> State() const override;

 private:
  using Words = std::vector<std::string>;

  // Of two records of a key, the one with the greater fence counts, and within a fence the one with the greater number.
  struct Record {
    uint64_t fence = 0;
    uint64_t number = 0;
    std::string value;
  };
  // A record that waits for a majority.
  struct Proposal {
    std::string key;
    std::string value;
    Done done;
    std::set<int> accepted_by = {};
  };

  static bool IsMajority(const std::set<int>& processes) { return 2 * processes.size() > kProcesses; }
  static std::string TextOf(const std::string& key, const Record& record);
  // Takes the records in `words`, from position `first` on, where they are newer than the known ones.
  void Merge(const Words& words, size_t first);

  // ---- as a follower, which the leader is too
  void Recover();
  void Follow(int leader, const std::string& message, const Words& words);

  // ---- as the leader
  void SetFence(uint64_t fence);
  void HearResponse(int follower, const Words& words);
  void SendToOthers(const std::set<int>& except, const std::string& message);
  void SendProposal(uint64_t number);
  void Resend();

  bramah::SimulatedHost& host_;
  Wal wal_;
  uint64_t promised_ = 0;  // The greatest fence that it has seen. It ignores leaders with a lower one.
  std::map<std::string, Record> records_;

  uint64_t fence_ = 0;  // The fencing token of its lock; 0 unless it leads.
  std::set<int> promised_by_;
  uint64_t last_number_ = 0;
  std::map<uint64_t, Proposal> proposals_;  // By number.

  std::optional<bramah::SessionKeeper> keeper_;
  std::optional<bramah::Subscription> candidacy_;
};

}  // namespace register_store

#endif  // REGISTER_STORE_STORE_H_
