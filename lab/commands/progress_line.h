// Progress of long work on standard error: one line that changes on a terminal, and elsewhere a new line every ten seconds.
#ifndef BRAMAH_LAB_COMMANDS_PROGRESS_LINE_H_
#define BRAMAH_LAB_COMMANDS_PROGRESS_LINE_H_

#include <unistd.h>

#include <cstdio>
#include <string>

#include "net_real/base/clock.h"

namespace bramah::lab {

class ProgressLine {
 public:
  ProgressLine() = default;
  ProgressLine(const ProgressLine&) = delete;
  ~ProgressLine() { Clear(); }

  void Show(const std::string& text) {
    if (net_real::Now() - shown_ < (terminal_ ? 100 * kMillisecond : 10 * kSecond)) return;
    shown_ = net_real::Now();
    std::fprintf(stderr, terminal_ ? "\r%s\033[K" : "%s\n", text.c_str());
  }
  // Before other output.
  void Clear() const {
    if (terminal_) std::fprintf(stderr, "\r\033[K");
  }

 private:
  const bool terminal_ = isatty(STDERR_FILENO) != 0;
  Time shown_ = net_real::Now();
};

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMMANDS_PROGRESS_LINE_H_
