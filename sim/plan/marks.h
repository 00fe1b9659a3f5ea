// Marks: points in the code of a user's service, which triggers and expectations can name. Those that begin with "@" are built
// in. The service declares the others.
#ifndef BRAMAH_SIM_PLAN_MARKS_H_
#define BRAMAH_SIM_PLAN_MARKS_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "sim/plan/plan.pb.h"

namespace bramah::sim {

inline constexpr char kSentMark[] = "@sent";        // The process has sent a message.
inline constexpr char kHeardMark[] = "@heard";      // It has got a message, and done nothing about it yet.
inline constexpr char kWritingMark[] = "@writing";  // Its disk has begun a batch of changes.
inline constexpr char kSyncedMark[] = "@synced";    // A sync has succeeded, and its callback has done nothing yet.
inline constexpr char kWrittenMark[] = "@written";  // It has called SimulatedHistory::Written.
inline constexpr char kReadMark[] = "@read";        // It has called SimulatedHistory::Read.
inline constexpr const char* kBuiltInMarks[] = {kSentMark, kHeardMark, kWritingMark, kSyncedMark, kWrittenMark, kReadMark};

// Returns InvalidArgument if `plan` names a mark that is neither built in nor `declared`.
absl::Status CheckMarks(const v1::Plan& plan, const std::vector<std::string>& declared);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_PLAN_MARKS_H_
