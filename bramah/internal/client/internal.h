// Internal: how the parts of the library get at what the objects of programs stand for.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_INTERNAL_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_INTERNAL_H_

#include <memory>
#include <string>
#include <utility>

#include "bramah/batch.h"
#include "bramah/client.h"
#include "bramah/handle.h"
#include "bramah/internal/client/session_link.h"
#include "bramah/session_keeper.h"

namespace bramah {

struct Internal {
  static const std::shared_ptr<SessionLink>& LinkOf(const Session& session) { return session.link_; }
  // `subject` names the batch in the error if it gets no response.
  static Pending<Batch::Result> Commit(const Batch& batch, const std::shared_ptr<SessionLink>& link,
                                       std::string subject = "the batch");
  static Handle MakeHandle(std::shared_ptr<OpenHandle> open, bool created);
  static const std::shared_ptr<OpenHandle>& OpenOf(const Handle& handle) { return handle.open_; }
  static Lock MakeLock(std::shared_ptr<Holding> holding) { return Lock(std::move(holding)); }
  static const std::shared_ptr<Holding>& HoldingOf(const Lock& lock) { return lock.holding_; }
  static Session MakeSession(std::shared_ptr<SessionLink> link) { return Session(std::move(link)); }
  static Subscription MakeSubscription(Subscriber subscriber) {
    return Subscription(std::make_shared<Subscriber>(std::move(subscriber)));
  }
  static const std::shared_ptr<Keeper>& KeeperOf(const SessionKeeper& keeper) { return keeper.keeper_; }
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_INTERNAL_H_
