// What a sentence of the timeline or of a checker is about. Those sentences, a service's included, write processes as "r2" or
// "c7", groups as "r*" and "c*", paths with a leading slash, and calls as "c3 call 7".
#ifndef BRAMAH_SIM_TRACE_SUBJECTS_H_
#define BRAMAH_SIM_TRACE_SUBJECTS_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace bramah::sim {

// Each list is in order of first mention.
struct Subjects {
  std::vector<std::string> processes;  // groups too
  std::vector<std::string> paths;
  std::vector<std::pair<std::string, uint64_t>> calls;  // client and number
  std::vector<uint64_t> sessions;                       // that are written as one number

  // By name or through its group.
  bool HasProcess(std::string_view name) const;
  // Whether `path` or something below it is mentioned.
  bool HasPath(std::string_view path) const;
};

Subjects SubjectsOf(std::string_view sentence);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_TRACE_SUBJECTS_H_
