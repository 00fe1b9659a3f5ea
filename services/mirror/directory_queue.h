// DirectoryQueue: which directories of the source a mirror compares next. Pure.
//
// Many are compared at once, but each by one job at a time. Those with an event go before those of a scan, and have places of
// their own.
#ifndef BRAMAH_SERVICES_MIRROR_DIRECTORY_QUEUE_H_
#define BRAMAH_SERVICES_MIRROR_DIRECTORY_QUEUE_H_

#include <optional>
#include <set>
#include <string>

namespace bramah::mirror {

// Names are relative to the top, which is "".
class DirectoryQueue {
 public:
  struct Job {
    std::string directory;
    bool scans = false;   // it is part of the present scan
    bool urgent = false;  // it follows an event
  };

  void Push(const Job& job);
  // Starts a job, if there is room and one is waiting.
  std::optional<Job> Pop();
  void Finish(const Job& job);

  // Whether a job runs at or below `directory`, which is not the top.
  bool IsBusyAt(const std::string& directory) const;
  bool scanning() const { return !to_scan_.empty() || scans_ > 0; }
  bool idle() const { return running_.empty() && to_scan_.empty() && changed_.empty(); }

 private:
  std::set<std::string> to_scan_;
  std::set<std::string> changed_;
  std::set<std::string> running_;
  std::string last_changed_;  // these are taken in turn, so that none starves
  size_t scans_ = 0;          // among the running jobs
};

}  // namespace bramah::mirror

#endif  // BRAMAH_SERVICES_MIRROR_DIRECTORY_QUEUE_H_
