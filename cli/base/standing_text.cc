#include "cli/base/standing_text.h"

namespace bramah::cli {

std::optional<StandingText> DescribeStanding(v1::Standing standing) {
  switch (standing) {
    case v1::STANDING_MEMBER: return std::nullopt;
    case v1::STANDING_JOINING: return StandingText{"joining", "waits to be added to a cell", "run 'bramah members add'"};
    case v1::STANDING_REMOVED:
      return StandingText{"removed", "was removed from the cell", "stop it, and take it out of the clients' endpoints"};
    case v1::STANDING_LISTENING:
      return StandingText{"listening", "has an empty directory and checks whether its cell exists already",
                          "wait, and start the other members"};
    case v1::STANDING_NEVER_FOUND:
      return StandingText{"never_found", "has an empty directory, and --never-found forbids it to found a cell",
                          "omit the option for a new cell; else check its --dir, or see 'bramah members replace'"};
    case v1::STANDING_CLAIMED:
      return StandingText{"claimed", "has an empty directory and founds no cell, because its cell exists already",
                          "check its --dir, or see 'bramah members add' and 'bramah members replace'"};
    case v1::STANDING_OTHER_FOUNDERS:
      return StandingText{"other_founders", "founds no cell, because another replica has other --members or --operators",
                          "give all replicas the same values"};
    default: return StandingText{"not_a_member", "takes no part in a cell", "see its log"};
  }
}

}  // namespace bramah::cli
