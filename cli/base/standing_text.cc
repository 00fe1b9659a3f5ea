#include "cli/base/standing_text.h"

#include "absl/strings/str_join.h"

namespace bramah::cli {

std::optional<StandingText> DescribeStanding(const v1::StatusReply& status) {
  if (status.rejoins() && status.standing() == v1::STANDING_JOINING) {
    return StandingText{"joining",
                        {"is waiting as a spare", "let 'bramah members watch' replace a member, or run 'bramah members add'"}};
  }
  if (status.rejoins() && (status.standing() == v1::STANDING_CLAIMED || status.standing() == v1::STANDING_REMOVED)) {
    return StandingText{status.standing() == v1::STANDING_CLAIMED ? "claimed" : "removed",
                        {"has no place in its cell, and needs a master to rejoin it",
                         "start a majority of the members, or restore the cell if their directories are lost"}};
  }
  switch (status.standing()) {
    case v1::STANDING_MEMBER: return std::nullopt;
    case v1::STANDING_JOINING:
      return StandingText{
          "joining",
          {"is waiting to be added to a cell", "run 'bramah members add', or 'bramah members replace' if it replaces a member"}};
    case v1::STANDING_REMOVED:
      return StandingText{"removed", {"was removed from the cell", "stop it, and remove it from the clients' endpoints"}};
    case v1::STANDING_LISTENING:
      return StandingText{
          "listening",
          {"has an empty directory and is checking whether its cell already exists", "wait, and start the other members"}};
    case v1::STANDING_NEVER_FOUND:
      return StandingText{"never_found",
                          {"has an empty directory, and --never-found prevents it from bootstrapping a cell",
                           "omit the option for a new cell; otherwise check its --dir, or see 'bramah members replace'"}};
    case v1::STANDING_CLAIMED:
      return StandingText{"claimed",
                          {"has an empty directory and will not bootstrap a cell, because its cell already exists",
                           "check its --dir, or see 'bramah members add' and 'bramah members replace'"}};
    case v1::STANDING_OTHER_FOUNDERS:
      return StandingText{"other_founders",
                          {"will not bootstrap a cell, because another replica has different --members or --operators",
                           "give all replicas the same values"}};
    case v1::STANDING_AWAITS_FOUNDERS:
      return StandingText{
          "awaits_founders",
          {"has an empty directory, and bootstraps no cell without replica " + absl::StrJoin(status.awaited_founders(), " and "),
           "start all members; if the cell has lost most directories, restore it"}};
    case v1::STANDING_DISPLACED:
      return StandingText{"displaced",
                          {"waits, because it was started at another address than the cell has recorded for it",
                           "see 'bramah members move', or start it at that address; behind a port mapping, --listen on 0.0.0.0"}};
    case v1::STANDING_REPLACED:
      return StandingText{"replaced",
                          {"stands aside, because a restore of its cell answers at a member's address",
                           "stop it and rename its directory; if that restore is only a drill, stop the drill and restart it"}};
    default: return StandingText{"not_a_member", {"is not a member of any cell", "see its log"}};
  }
}

std::optional<StandingText> DescribeLag(const v1::StatusReply& status) {
  constexpr char kWait[] = "wait until it has caught up before you stop another replica";
  if (status.lacks_entries() > 0)
    return StandingText{"catching_up", {"lacks " + std::to_string(status.lacks_entries()) + " committed entries", kWait}};
  for (const v1::Member& member : status.configuration().members()) {
    if (member.id() == status.member() && member.seat() == v1::SEAT_LEARNER)
      return StandingText{"catching_up", {"is a learner, and does not vote yet", kWait}};
  }
  return std::nullopt;
}

}  // namespace bramah::cli
