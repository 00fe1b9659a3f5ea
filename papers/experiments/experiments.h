// The experiments, one per file of this folder.
#ifndef BRAMAH_PAPERS_EXPERIMENTS_EXPERIMENTS_H_
#define BRAMAH_PAPERS_EXPERIMENTS_EXPERIMENTS_H_

#include <memory>

#include "papers/harness/experiment.h"

namespace bramah::papers {

std::unique_ptr<Experiment> MakeRaftLan();
std::unique_ptr<Experiment> MakeRaftWan();
std::unique_ptr<Experiment> MakeSplitVotes();
std::unique_ptr<Experiment> MakeOutage();
std::unique_ptr<Experiment> MakeKeepAlives();
std::unique_ptr<Experiment> MakeOverload();
std::unique_ptr<Experiment> MakeWorkload();
std::unique_ptr<Experiment> MakeBatching();
std::unique_ptr<Experiment> MakeClockError();
std::unique_ptr<Experiment> MakeCacheLease();

}  // namespace bramah::papers

#endif  // BRAMAH_PAPERS_EXPERIMENTS_EXPERIMENTS_H_
