#include "services/mirror/directory_queue.h"

#include <algorithm>

namespace bramah::mirror {
namespace {

constexpr size_t kScansMax = 48;
constexpr size_t kJobsMax = 64;

}  // namespace

void DirectoryQueue::Push(const Job& job) {
  if (job.scans) to_scan_.insert(job.directory);
  if (job.urgent) changed_.insert(job.directory);
}

std::optional<DirectoryQueue::Job> DirectoryQueue::Pop() {
  if (running_.size() >= kJobsMax) return std::nullopt;
  const auto is_free = [this](const std::string& directory) { return !running_.contains(directory); };
  auto changed = std::find_if(changed_.upper_bound(last_changed_), changed_.end(), is_free);
  if (changed == changed_.end()) changed = std::find_if(changed_.begin(), changed_.end(), is_free);
  const auto unscanned = scans_ < kScansMax ? std::find_if(to_scan_.begin(), to_scan_.end(), is_free) : to_scan_.end();
  if (changed == changed_.end() && unscanned == to_scan_.end()) return std::nullopt;
  const bool scans = unscanned != to_scan_.end() && (changed == changed_.end() || scans_ == 0);
  if (!scans) last_changed_ = *changed;
  Job job{.directory = scans ? *unscanned : last_changed_};
  job.scans = to_scan_.erase(job.directory) > 0;
  job.urgent = changed_.erase(job.directory) > 0;
  scans_ += job.scans ? 1 : 0;
  running_.insert(job.directory);
  return job;
}

void DirectoryQueue::Finish(const Job& job) {
  running_.erase(job.directory);
  scans_ -= job.scans ? 1 : 0;
}

bool DirectoryQueue::IsBusyAt(const std::string& directory) const {
  const auto below = running_.lower_bound(directory + "/");
  return running_.contains(directory) || (below != running_.end() && below->starts_with(directory + "/"));
}

}  // namespace bramah::mirror
