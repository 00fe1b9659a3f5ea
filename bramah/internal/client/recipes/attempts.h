// What a SessionKeeper does in each of its sessions.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_RECIPES_ATTEMPTS_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_RECIPES_ATTEMPTS_H_

#include <functional>
#include <memory>
#include <string>

#include "bramah/internal/client/recipes/keeper.h"
#include "bramah/internal/client/recipes/node_follower.h"
#include "bramah/internal/client/recipes/recipe_steps.h"
#include "bramah/session_keeper.h"

namespace bramah {

// The end of a session is not told.
Attempt FollowAttempt(NodeFollower::Subject subject, std::string name, NodeFollower::Tell tell);

Attempt LeadAttempt(std::string name, std::string address, const LockOptions& options, std::shared_ptr<Callbacks> callbacks,
                    std::function<void(const Leadership&)> tell);

Attempt JoinAttempt(Membership member, std::function<void(const absl::Status&)> tell);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_RECIPES_ATTEMPTS_H_
