// The remarks of a run, made from calls and answers. What a handle was answered earlier tells what a later answer means: which
// hold a Release ended, whose hold an Acquire repeats.
#ifndef BRAMAH_SIM_HISTORY_REMARK_BOOK_H_
#define BRAMAH_SIM_HISTORY_REMARK_BOOK_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/wire/wire.pb.h"
#include "sim/base/by_client.h"
#include "sim/history/remark.h"

namespace bramah::sim {

class RemarkBook {
 public:
  using Anomaly = std::optional<std::string>;

  // `reads_count`: as for History.
  explicit RemarkBook(bool reads_count) : reads_count_(reads_count) {}

  // One call, or one part of a Batch, as far as its answer will not repeat it.
  struct Asked {
    Remark remark;
    std::string sequencer;  // that it is about, or that has to be valid for it to succeed
    bool paged = false;     // a listing, whose names need not be of one moment then
  };
  Asked Ask(uint32_t client, const v1::Command& command, uint64_t now) const;
  // It was made, just after Ask. Not for parts.
  void Called(uint32_t client, const v1::Command& command, uint64_t now);
  // As History::Inherit, by calls between these two numbers.
  void Inherit(std::string_view path, const v1::Outcome& node, uint64_t called, uint64_t answered);
  // Any Open that succeeded.
  void Opened(uint32_t client, const v1::Outcome& outcome);
  // Of which call and node an answer tells.
  struct About {
    CallId call;
    std::string_view path;
    uint64_t instance = 0;  // 0: not known
  };
  // It was answered, so that the outcome is known. Returns what cannot be an answer to it.
  Anomaly Answered(const Asked& asked, const About& about, uint64_t now, const v1::Outcome& outcome);
  void Unknown(const Asked& asked, const About& about);
  void Stopped(uint32_t client) { handles_.Forget(client); }
  // No call follows. An Open with a lock mode and an unknown outcome may have acquired the lock of any instance of its name. A
  // step through a tree may have set the ACLs of any node in it.
  void Close();

  const RemarksByPath& remarks() const { return remarks_; }

 private:
  struct Handle {
    uint32_t permits = 0;      // of the lock
    LockRemark hold;           // the last that it was told of
    bool released = true;      // a Release was called since, or the library may have given the hold back
    uint32_t under_way = 0;    // Acquires that were not answered, or so that their outcome is unknown
    uint64_t asked = 0;        // when the first of them was called
    std::string tied;          // sequencer
  };

  Anomaly Acquired(Remark remark, std::string_view path, const v1::Outcome& outcome);
  Anomaly AclSet(Remark remark, std::string_view path, const v1::Outcome& outcome);
  Anomaly Read(Remark remark, bool paged, std::string_view path, const v1::Outcome& outcome);
  void Sequenced(const std::string& sequencer, Remark remark, v1::Code code);
  void Add(std::string_view path, const Remark& remark);

  bool reads_count_;
  ByClient<HandleId, Handle> handles_;
  RemarksByPath remarks_;
  RemarksByPath unknown_opens_;  // without an instance
  RemarksByPath tree_steps_;     // by the top, likewise
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_HISTORY_REMARK_BOOK_H_
