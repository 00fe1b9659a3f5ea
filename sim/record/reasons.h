// The page of a run opens at one moment, its cursor, which is usually a violation. Beside it, the page lists a few lines as the
// reasons for what is seen there. The functions here choose those lines from a recording, by heuristics; focus.cc merges and
// sorts them. The "actors" of a Focus are the processes that it concerns.
#ifndef BRAMAH_SIM_RECORD_REASONS_H_
#define BRAMAH_SIM_RECORD_REASONS_H_

#include <vector>

#include "sim/record/recording.h"

namespace bramah::sim {

// Returns positions in Recording::calls: the calls that `focus` names, and the latest calls on its path that explain it. For
// data, those are reads and changes. For a lock, they are the actors' acquisitions, and the removals of the lock's node since
// then.
std::vector<size_t> CallsThatExplain(const Recording& recording, const Focus& focus);

// Returns "c3 call 7 DELETE /l returns OK", or "c3 call 7 DELETE /l begins" if the call has not returned by `cursor`.
StoryLine LineOfCall(const Recording& recording, const RecordedCall& call, Time cursor);

// Returns the latest notable lines of the timeline about the actors and the path of `focus`.
std::vector<StoryLine> EventsThatExplain(const Recording& recording, const Focus& focus);

// Returns the lines of the faults and halts that were in force at an actor at the cursor, or at any process at the time of a
// reason in `focus` that names it.
std::vector<StoryLine> FaultsThatExplain(const Recording& recording, const Focus& focus);

// Returns a line for the last step, for the step that caused it, and so on. These explain a step that did not finish, or a
// violation that no event explains.
std::vector<StoryLine> StepsThatExplain(const Recording& recording);

// Returns the story of a small plan up to `until`, in order: the plan's items, and the notable lines from its first operation or
// fault on. If those are too many, only the notable lines about replicas are kept, or else none.
std::vector<StoryLine> StoryOfPlan(const Recording& recording, Time until);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RECORD_REASONS_H_
