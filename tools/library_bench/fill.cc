// Creates 200,000 files of 100 bytes in the cell of $BRAMAH_ENDPOINTS, and rewrites each twice. For tools/bench-memory.
#include <cstdio>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/client.h"
#include "bramah/recipes.h"

namespace bramah {
namespace {

constexpr int kDirectories = 800;
constexpr int kFilesEach = 250;

absl::Status Fill() {
  absl::StatusOr<Session> session = Session::Open();
  absl::Status status = session.status();
  for (int i = 0; i < 3 * kDirectories && status.ok(); ++i) {
    const std::string directory = absl::StrCat("/ls/local/fill-", i % kDirectories);
    if (i < kDirectories) status = MakeDirectories(*session, directory);
    const std::string contents(100, static_cast<char>('a' + i / kDirectories));
    std::vector<Pending<uint64_t>> writes;
    while (writes.size() < kFilesEach)
      writes.push_back(session->WriteAsync(absl::StrCat(directory, "/node-", writes.size()), contents));
    for (; !writes.empty(); writes.pop_back()) status.Update(writes.back().Get().status());
  }
  return status;
}

}  // namespace
}  // namespace bramah

int main() {
  const absl::Status status = bramah::Fill();
  if (!status.ok()) std::fprintf(stderr, "fill: %s\n", std::string(status.message()).c_str());
  return status.ok() ? 0 : 1;
}
