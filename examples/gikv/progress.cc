#include "progress.h"

#include <unistd.h>

#include <chrono>
#include <iostream>
#include <thread>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"

namespace gikv {

absl::StatusOr<std::string> WaitFor(const std::string& what, const std::function<absl::StatusOr<bool>()>& done,
                                    absl::Duration patience) {
  const auto waited = [began = std::chrono::steady_clock::now()] {
    return absl::FromChrono(std::chrono::steady_clock::now() - began);
  };
  const bool watched = isatty(STDOUT_FILENO) != 0;
  absl::StatusOr<bool> is_done = done();
  for (; is_done.ok() && !*is_done && waited() < patience; is_done = done()) {
    if (watched) std::cout << "\rwaiting for " << what << ": " << absl::ToInt64Seconds(waited()) << " s" << std::flush;
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }
  if (watched) std::cout << "\r\x1b[K";
  if (!is_done.ok()) return is_done.status();
  if (!*is_done) return absl::DeadlineExceededError(absl::StrCat("gave up waiting for ", what, "; ls shows the current state"));
  return absl::StrFormat("%.1fs", absl::ToDoubleSeconds(waited()));
}

}  // namespace gikv
