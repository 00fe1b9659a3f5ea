#include "bramah/internal/client/calls/open_handle.h"

#include <algorithm>

#include "core/api/cache.h"
#include "core/api/path.h"

namespace bramah {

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
    MakeDirectory(link, name.substr(0, name.rfind('/')), parents - 1, until, [=](const absl::Status& made) {
      if (!made.ok()) return answered(made);
      link->Ask(command, name, until, answered);
    });
  });
}

// With MUST_CREATE a directory that is there needs no right of this principal.
void MakeDirectory(const std::shared_ptr<SessionLink>& link, const std::string& name, size_t parents, Deadline until,
                   const std::function<void(const absl::Status&)>& made) {
  v1::Command open = CommandOf(v1::OPEN);
  if (const absl::Status status = Prepare(link, name, &open); !status.ok()) return made(status);
  open.set_open_flags(v1::OPEN_WRITE | v1::OPEN_MUST_CREATE | v1::OPEN_DIRECTORY);
  OpenNode(link, open, name, parents, until, [made](const absl::StatusOr<std::shared_ptr<OpenHandle>>& opened) {
    made(absl::IsAlreadyExists(opened.status()) ? absl::OkStatus() : opened.status());
  });
}

}  // namespace bramah
