// How the ring changes, and whom one has to hear to miss no record. Every ring that is made here keeps one rule: the latest
// acknowledged record of a key is at two of its sources, or at one that it names as `sole`.
#ifndef GIKV_RING_H_
#define GIKV_RING_H_

#include <set>
#include <vector>

#include "gikv.pb.h"

namespace gikv {

// The workers that may have records: those on the ring, and those that are leaving.
std::set<int> SourcesOf(const Ring& ring);
// Whether these workers together surely have the latest record of every key.
bool KnowEverything(const Ring& ring, const std::set<int>& workers);

// The next ring, of these workers, in rising order. All other sources are leaving.
Ring WithWorkers(const Ring& ring, const std::vector<int>& workers);
// The next ring, in which nobody waits for this worker any more, which was leaving.
Ring Forgetting(const Ring& ring, int worker);
// The same ring when every record has been brought where it belongs.
Ring Settled(const Ring& ring);
bool IsSettled(const Ring& ring);

}  // namespace gikv

#endif  // GIKV_RING_H_
