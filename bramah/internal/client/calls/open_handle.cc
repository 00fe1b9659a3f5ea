#include "bramah/internal/client/calls/open_handle.h"

#include <algorithm>
#include <ranges>
#include <vector>

#include "core/api/cache.h"
#include "core/api/path.h"

namespace bramah {
namespace {

// Returns the names of up to `most` directories above the node, from the highest down, without the root.
std::vector<std::string> ParentsOf(std::string name, size_t most) {
  const size_t depth = std::ranges::count(ParseGlobalName(name).value_or(GlobalName()).path, '/');
  std::vector<std::string> parents(std::min(most, std::max<size_t>(depth, 1) - 1));
  for (std::string& parent : std::views::reverse(parents)) parent = name = name.substr(0, name.rfind('/'));
  return parents;
}

// The highest missing directory is among those from `first` to `last`, and `next` is tried.
struct ParentSearch {
  size_t first = 0;
  size_t last = 0;
  size_t next = 0;
};

// Creates those of `directories` that are missing. Each try takes a log entry, so the highest of them is found by bisection. A
// node that exists needs no right of this principal, and need not be a directory.
void MakeParents(const std::shared_ptr<SessionLink>& link, const std::vector<std::string>& directories, ParentSearch search,
                 Deadline until, const std::function<void(const absl::Status&)>& made) {
  if (search.next == directories.size()) return made(absl::OkStatus());
  v1::Command batch = CommandOf(v1::BATCH);
  v1::Command& create = *batch.add_parts() = CommandOf(v1::CREATE);
  create.set_open_flags(v1::OPEN_MUST_CREATE | v1::OPEN_DIRECTORY);
  if (const absl::Status status = Prepare(link, directories[search.next], &create); !status.ok()) return made(status);
  link->Ask(batch, directories[search.next], until, [=](const OutcomeView& outcome) mutable {
    if (outcome.ok()) {
      search.first = search.last = search.next + 1;
    } else if (absl::IsAlreadyExists(outcome.status())) {
      search.first = search.next + 1;
      search.last = std::max(search.last, search.first);
    } else if (absl::IsNotFound(outcome.status()) && search.next > search.first) {
      search.last = search.next - 1;
    } else {
      return made(outcome.status());
    }
    search.next = (search.first + search.last) / 2;
    MakeParents(link, directories, search, until, made);
  });
}

}  // namespace

OpenHandle::OpenHandle(std::shared_ptr<SessionLink> session, std::string path, const v1::Command& open, const v1::Outcome& opened)
    : link(std::move(session)),
      name(std::move(path)),
      id(opened.handle()),
      generation(opened.content_generation()),
      instance(opened.instance()),
      created(opened.created()),
      ephemeral(opened.ephemeral()),
      owner(opened.owner()),
      permits(opened.permits()),
      asked_permits(open.permits()),
      lock_delay(std::min<Duration>(open.lock_delay_ns(), kLockDelayMax)) {}

void OpenHandle::Close() {
  const bool was_closed = closed.exchange(true);
  if (was_closed) return;
  if (callbacks != nullptr) callbacks->Close();
  link->Run([link = link, id = id] { link->Listen(id, nullptr); });
  link->Tell(CommandOf(v1::CLOSE, id));
}

void OpenNode(const std::shared_ptr<SessionLink>& link, const v1::Command& open, const std::string& name, size_t parents,
              Deadline until, Opened opened) {
  v1::Command asked;
  asked.set_permits(open.permits());
  asked.set_lock_delay_ns(open.lock_delay_ns());
  AskCreating(link, open, name, parents, until, [link, name, asked, opened = std::move(opened)](const auto& outcome) {
    if (!outcome.ok()) return opened(outcome.status());
    opened(std::make_shared<OpenHandle>(link, name, asked, *outcome));
  });
}

void AskCreating(const std::shared_ptr<SessionLink>& link, const v1::Command& command, std::string name, size_t parents,
                 Deadline until, SessionLink::Answered answered) {
  if (parents == 0 || !MayCreate(command)) return link->Ask(command, std::move(name), until, std::move(answered));
  link->Ask(command, name, until, [=](const OutcomeView& outcome) {
    if (!absl::IsNotFound(outcome.status())) return answered(outcome);
    const std::vector<std::string> directories = ParentsOf(name, parents);
    if (directories.empty()) return answered(outcome);
    const size_t last = directories.size() - 1;
    MakeParents(link, directories, {.first = 0, .last = last, .next = last}, until, [=](const absl::Status& made) {
      if (!made.ok()) return answered(made);
      link->Ask(command, name, until, answered);
    });
  });
}

}  // namespace bramah
