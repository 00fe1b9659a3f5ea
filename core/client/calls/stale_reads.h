// StaleReads: reads by name that any replica may answer from what it has applied. They need neither a session nor a handle
// nor a master, so that they work when the cell has lost its majority.
//
// The library presents the highest entry whose effects it has seen in any answer, and a replica that has not applied that yet
// refuses: so what an application sees never goes back, whoever answers. A new library has seen nothing and takes what there is.
#ifndef BRAMAH_CORE_CLIENT_CALLS_STALE_READS_H_
#define BRAMAH_CORE_CLIENT_CALLS_STALE_READS_H_

#include <cstdint>
#include <map>
#include <set>

#include "core/api/effects.h"
#include "core/client/calls/listing.h"
#include "core/client/client.h"

namespace bramah::client {

class StaleReads {
 public:
  // Whose log an index belongs to. A field is 0 if the server has not said it.
  struct Source {
    uint64_t cell_id = 0;
    uint32_t incarnation = 0;
  };

  explicit StaleReads(const ClientConfig* config) : config_(config) {}

  // Whether a call is one of these.
  static bool Is(const v1::Command& command) { return command.stale(); }
  // Whether a Reply with this id answers one of these.
  static bool IsId(uint64_t id) { return (id & kMark) != 0; }

  // `conn`: where to send; none: nowhere.
  void Accept(Time now, ConnId conn, CallId call, const v1::Command& asked, Effects& out);
  // Everything again: there is a new stream.
  void Resend(Time now, ConnId conn, Effects& out);
  // As those of Calls. `inquiry`: the number of the next one.
  bool AnyOverdue(Time now, uint64_t inquiry);
  void ResendLost(ConnId conn, uint64_t inquiry, const std::set<uint64_t>& waiting, Effects& out);
  // `conn`: where it came from. False: this replica cannot answer, another may. REQUIRES: IsId(reply.id()).
  bool OnReply(ConnId conn, const v1::Reply& reply, Effects& out);
  // An answer of the present source showed the state after this entry; 0: it showed none.
  void Saw(uint64_t applied_index);
  // The source of all answers from now on.
  void Ask(Source source) { asked_ = source; }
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
    uint64_t inquiry = 0;    // the first that followed its latest copy; 0: none has
  };
  using Reads = std::map<uint64_t, Read>;  // by id
  // What was seen of another cell, or before a restore, says nothing about the log that is asked now.
  bool AsksAnotherLog() const;
  uint64_t Seen() const { return AsksAnotherLog() ? 0 : seen_; }
  void Send(uint64_t id, Read& read, ConnId conn, Effects& out) const;
  void OnPage(ConnId conn, Reads::iterator at, const v1::Outcome& page, Effects& out);
  // REQUIRES: seen_ is the entry that it shows.
  void Answer(Reads::iterator at, const v1::Outcome& answer, Effects& out);
  void Refuse(Reads::iterator at, v1::Code code, Effects& out);

  const ClientConfig* config_;
  Reads reads_;
  uint64_t last_id_ = kMark;
  Source asked_;
  Source shown_by_;    // the source of the latest answer
  uint64_t seen_ = 0;  // highest entry of its log that any answer showed
  Time retry_at_ = kNever;
};

}  // namespace bramah::client

#endif  // BRAMAH_CORE_CLIENT_CALLS_STALE_READS_H_
