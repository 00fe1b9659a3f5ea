// Why a replica takes no part in a cell, worded the same for `status`, `cert check` and /readyz.
#ifndef BRAMAH_CLI_BASE_STANDING_TEXT_H_
#define BRAMAH_CLI_BASE_STANDING_TEXT_H_

#include <optional>
#include <string>

#include "core/base/problem.h"
#include "core/wire/wire.pb.h"

namespace bramah::cli {

struct StandingText {
  std::string code;  // a lower-case word that scripts may compare
  Problem problem;   // the cause has no subject: "was removed from the cell"
};

// Nothing for a member.
std::optional<StandingText> DescribeStanding(const v1::StatusReply& status);

// Why a member cannot yet stand in for another one that stops; nothing if it can.
std::optional<StandingText> DescribeLag(const v1::StatusReply& status);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_BASE_STANDING_TEXT_H_
