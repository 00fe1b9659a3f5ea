#include "cli/base/standing_text.h"

namespace bramah::cli {

std::optional<StandingText> DescribeStanding(v1::Standing standing) {
  switch (standing) {
    case v1::STANDING_MEMBER: return std::nullopt;
    case v1::STANDING_JOINING: return StandingText{"joining", {"is waiting to be added to a cell", "run 'bramah members add'"}};
    case v1::STANDING_REMOVED:
      return StandingText{"removed", {"was removed from the cell", "stop it, and remove it from the clients' endpoints"}};
    case v1::STANDING_LISTENING:
      return StandingText{
          "listening",
          {"has an empty directory and is checking whether its cell already exists", "wait, and start the other members"}};
    case v1::STANDING_NEVER_FOUND:
      return StandingText{"never_found",
                          {"has an empty directory, and --never-found prevents it from founding a cell",
                           "omit the option for a new cell; otherwise check its --dir, or see 'bramah members replace'"}};
    case v1::STANDING_CLAIMED:
      return StandingText{"claimed",
                          {"has an empty directory and will not found a cell, because its cell already exists",
                           "check its --dir, or see 'bramah members add' and 'bramah members replace'"}};
    case v1::STANDING_OTHER_FOUNDERS:
      return StandingText{"other_founders",
                          {"will not found a cell, because another replica has different --members or --operators",
                           "give all replicas the same values"}};
    default: return StandingText{"not_a_member", {"is not a member of any cell", "see its log"}};
  }
}

}  // namespace bramah::cli
