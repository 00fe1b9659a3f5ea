// SessionGroup: many sessions of one process, on the loop of one that is open already.
#ifndef BRAMAH_CLI_BENCH_SESSION_GROUP_H_
#define BRAMAH_CLI_BENCH_SESSION_GROUP_H_

#include <cstddef>
#include <functional>
#include <memory>
#include <vector>

#include "cli/client/session.h"
#include "core/wire/wire.pb.h"
#include "net_real/client.h"
#include "ui/terminal/context.h"

namespace bramah::cli {

class SessionGroup {
 public:
  // Arguments are borrowed; `first` is open.
  SessionGroup(const Context& context, CellSession& first) : context_(context), first_(first) {}

  // Makes one more member and asks for its session; `opened` is told the answer.
  void Add(std::function<void(const v1::Outcome&)> opened);
  // Makes a call in the session of a member, so that it learns whether that has expired.
  void Probe(size_t member, std::function<void(const v1::Outcome&)> answered);
  // Ends all sessions; the group is empty then. What the cell does not confirm within a second is left to its lease.
  void End();

  size_t size() const { return members_.size(); }
  // Those that have no session now.
  size_t CountLost() const;
  // Why nobody answers, as far as any of them can tell.
  Failure Unavailable() const;

 private:
  const Context& context_;
  CellSession& first_;
  std::vector<std::unique_ptr<net_real::RealClient>> members_;
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_BENCH_SESSION_GROUP_H_
