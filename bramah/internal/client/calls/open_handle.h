// OpenHandle: a file or directory that is open in a cell, for as long as anybody here needs it.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_OPEN_HANDLE_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_OPEN_HANDLE_H_

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/session_link.h"

namespace bramah {

struct OpenHandle : std::enable_shared_from_this<OpenHandle> {
  OpenHandle(std::shared_ptr<SessionLink> session, std::string path, const v1::Command& open, const v1::Outcome& opened);
  OpenHandle(const OpenHandle&) = delete;
  ~OpenHandle() { Close(); }
  // Only the first call counts.
  void Close();

  const std::shared_ptr<SessionLink> link;
  const std::string name;  // the whole path
  const uint64_t id;
  const uint64_t generation;  // when it was opened
  const uint64_t instance;
  const bool created;  // by its Open
  const bool ephemeral;
  const uint64_t owner;          // the session with which its node goes
  const uint32_t permits;        // of its lock
  const uint32_t asked_permits;  // by its Open; 0: any
  const Duration lock_delay;
  std::shared_ptr<Callbacks> callbacks;  // of its events, if it has any; set before anybody else has the handle
  std::atomic<bool> locks = false;       // there is a Holding
  std::atomic<bool> waits = false;       // for its lock; whoever resets this decides between the grant and an abort
  std::atomic<bool> closed = false;
};

// On the library's thread, once.
using Opened = std::function<void(absl::StatusOr<std::shared_ptr<OpenHandle>>)>;

// Asks for `open`, and makes up to `parents` missing directories above its node if it may create that.
void OpenNode(const std::shared_ptr<SessionLink>& link, const v1::Command& open, const std::string& name, size_t parents,
              Deadline until, Opened opened);

// The same of any command that may create a node, whose whole path is `name`.
void AskCreating(const std::shared_ptr<SessionLink>& link, const v1::Command& command, std::string name, size_t parents,
                 Deadline until, SessionLink::Answered answered);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_OPEN_HANDLE_H_
