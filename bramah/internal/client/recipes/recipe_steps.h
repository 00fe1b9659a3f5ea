// Lead and Join of bramah/recipes.h, for who may outlive the Session.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_RECIPES_RECIPE_STEPS_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_RECIPES_RECIPE_STEPS_H_

#include <memory>
#include <string>
#include <string_view>

#include "bramah/client.h"
#include "bramah/internal/client/calls/open_handle.h"

namespace bramah {

Pending<Lock> LeadAt(const std::shared_ptr<SessionLink>& link, std::string_view path, std::string_view address,
                     const LockOptions& options);

struct Membership {
  std::string name;  // the whole path of the member's file
  std::string contents;
  size_t parents = 0;   // as for OpenNode
  uint32_t events = 0;  // bits of v1::EventKind
};
// The name of the file of `name` in `directory`.
std::string MemberName(std::string_view directory, std::string_view name);
// Refuses a name that is not that of a child of the group's directory.
absl::Status JudgeMemberName(std::string_view name);
// Makes the member's file, or opens the one that an earlier call of this session has made.
void JoinAt(const std::shared_ptr<SessionLink>& link, const Membership& member, Deadline until, const Opened& joined);
// Removes the file of a member.
void Leave(const std::shared_ptr<OpenHandle>& file);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_RECIPES_RECIPE_STEPS_H_
