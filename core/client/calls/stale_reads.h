// StaleReads: reads by name that any replica may answer from what it has applied. They need neither a session nor a handle
// nor a master, so that they work when the cell has lost its majority.
//
// The library presents the highest entry whose effects it has seen in any answer, and a replica that has not applied that yet
// refuses: so what an application sees never goes back, whoever answers. A new library has seen nothing and takes what there is.
#ifndef BRAMAH_CORE_CLIENT_CALLS_STALE_READS_H_
#define BRAMAH_CORE_CLIENT_CALLS_STALE_READS_H_

#include <cstdint>
#include <map>

#include "core/api/effects.h"
#include "core/client/calls/listing.h"
#include "core/client/client.h"

namespace bramah::client {

class StaleReads {
 public:
  explicit StaleReads(const ClientConfig* config) : config_(config) {}

  // Whether a call is one of these.
  static bool Is(const v1::Command& command) { return command.stale(); }
  // Whether a Reply with this id answers one of these.
  static bool IsId(uint64_t id) { return (id & kMark) != 0; }

  // `conn`: where to send; none: nowhere.
  void Accept(Time now, ConnId conn, CallId call, const v1::Command& asked, Effects& out);
  // Everything again: there is a new stream.
  void Resend(Time now, ConnId conn, Effects& out);
  // What has waited for keepalive_retry.
  void Retry(Time now, ConnId conn, Effects& out);
  // `conn`: where it came from. False: this replica cannot answer, another may. REQUIRES: IsId(reply.id()).
  bool OnReply(ConnId conn, const v1::Reply& reply, Effects& out);
  // Some answer showed the state after this entry.
  void Saw(uint64_t applied_index);
  // Whom is asked from now on. What was seen of another cell says nothing about this one.
  void AskCell(uint64_t id);
  // A master of `epoch` has created a session, on a connection that was greeted with `cell_id`; 0: with none.
  void OnSession(uint64_t cell_id, Epoch epoch);
  // Answers all with `code`.
  void GiveUp(v1::Code code, Effects& out);

  bool wanted() const { return !reads_.empty(); }
  uint32_t pending() const { return static_cast<uint32_t>(reads_.size()); }
  Time retry_at() const { return reads_.empty() ? kNever : retry_at_; }

 private:
  static constexpr uint64_t kMark = uint64_t{1} << 63;  // no id of Calls has it
  struct Read {
    CallId call;
    v1::Command command;
    Listing listing;         // READ_DIR: the names so far
  };
  using Reads = std::map<uint64_t, Read>;  // by id
  void Send(uint64_t id, const Read& read, ConnId conn, Effects& out) const;
  void OnPage(ConnId conn, Reads::iterator at, const v1::Outcome& page, Effects& out);
  // REQUIRES: seen_ is the entry that it shows.
  void Answer(Reads::iterator at, const v1::Outcome& answer, Effects& out);
  void Refuse(Reads::iterator at, v1::Code code, Effects& out);

  const ClientConfig* config_;
  Reads reads_;
  uint64_t last_id_ = kMark;
  uint64_t cell_ = 0;               // id of the cell that was asked last; 0: none, or not known
  uint64_t incarnation_ = 0;        // of that cell, by the latest session; 0: not known
  uint64_t seen_ = 0;               // highest entry of it that any answer showed
  Time retry_at_ = kNever;
};

}  // namespace bramah::client

#endif  // BRAMAH_CORE_CLIENT_CALLS_STALE_READS_H_
