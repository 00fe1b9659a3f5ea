// crowd: brings many clients to a cell and says once a second how they fare. Bounded in number and time; loopback only. With
// BRAMAH_TLS they all have that certificate.
#include <chrono>
#include <cinttypes>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string>
#include <vector>

#include "net_real/base/endpoint.h"
#include "net_real/base/limits.h"
#include "net_real/testing/crowd.h"
#include "net_real/tls/tls_directory.h"

namespace bramah::net_real {
namespace {

void Print(int second, const Crowd& crowd) {
  const Crowd::Tally& tally = crowd.tally();
  const auto [term, safe] = crowd.CountSafe();
  std::printf("%3d s: %zu served, %zu lost, %zu safe in term %" PRIu64 "\n", second, tally.served, tally.lost, safe, term);
  for (const auto& [reason, times] : tally.reasons) std::printf("       %zu times: %s\n", times, reason.c_str());
  std::fflush(stdout);
}

int Main(int argc, char** argv) {
  if (argc < 4) {
    std::fprintf(stderr, "usage: crowd CLIENTS SECONDS [--read] HOST:PORT...\n");
    return 64;
  }
  const int clients = std::atoi(argv[1]);
  const int seconds = std::atoi(argv[2]);
  const bool reading = std::string(argv[3]) == "--read";
  const std::vector<std::string> endpoints(argv + (reading ? 4 : 3), argv + argc);
  for (const std::string& endpoint : endpoints) {
    const auto parsed = ParseEndpoint(endpoint);
    if (!parsed.has_value() || !IsLoopback(*parsed)) {
      std::fprintf(stderr, "crowd: %s is not on this machine\n", endpoint.c_str());
      return 64;
    }
  }
  RaiseDescriptorLimit();
  asio::io_context io{1};
  std::shared_ptr<TlsDirectory> tls;
  if (const char* const directory = std::getenv("BRAMAH_TLS")) {
    tls = std::make_shared<TlsDirectory>();
    if (const auto failure = tls->Open(directory, {})) {
      std::fprintf(stderr, "crowd: %s; %s\n", failure->cause.c_str(), failure->remedy.c_str());
      return failure->exit_code;
    }
  }
  Crowd crowd(io, endpoints, tls);
  for (int i = 0; i < 4; ++i) crowd.Come(static_cast<size_t>(clients) / 4, "fleet-" + std::to_string(i), reading);
  for (int second = 1; second <= seconds; ++second) {
    io.run_for(std::chrono::seconds(1));
    Print(second, crowd);
  }
  return 0;
}

}  // namespace
}  // namespace bramah::net_real

int main(int argc, char** argv) { return bramah::net_real::Main(argc, argv); }
