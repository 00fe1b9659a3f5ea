// How users read the seat of a member.
#ifndef BRAMAH_CLI_CLIENT_SEAT_H_
#define BRAMAH_CLI_CLIENT_SEAT_H_

#include "core/wire/wire.pb.h"

namespace bramah::cli {

inline const char* SeatOf(const v1::Member& member) {
  switch (member.seat()) {
    case v1::SEAT_VOTER: return "voter";
    case v1::SEAT_LEARNER: return "learner";
    case v1::SEAT_JOINING: return "joining";
    case v1::SEAT_LEAVING: return "leaving";
    default: return "unknown";
  }
}

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_CLIENT_SEAT_H_
