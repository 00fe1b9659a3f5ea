// One `bramah server`, started by hand: it stops, starts again, and refuses directories and ports that it must not use.
#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "cli/testing/test_cell.h"
#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

int FreePort() {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof(address);
  const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  EXPECT_EQ(bind(fd, reinterpret_cast<sockaddr*>(&address), size), 0);
  EXPECT_EQ(getsockname(fd, reinterpret_cast<sockaddr*>(&address), &size), 0);
  close(fd);
  return ntohs(address.sin_port);
}

class ServerTest : public CellTest {
 protected:
  std::vector<std::string> Flags(const std::string& cell = "solo", int id = 1) const {
    const std::string members = std::to_string(id) + "=127.0.0.1:" + std::to_string(port_);
    return {"server", "--cell", cell, "--id", std::to_string(id), "--dir", scratch_ + "/data", "--members", members};
  }
  void StartServer() {
    environment_ = {{"BRAMAH_ENDPOINTS", "127.0.0.1:" + std::to_string(port_)}};
    cell_ = StartBramah(Flags());
    ASSERT_TRUE(WaitFor([&] { return Run({"status"}).code == 0 || cell_->process().Poll(); }));
    ASSERT_TRUE(cell_->process().running()) << cell_->err();
  }
  // The last line of stderr: log lines come before it.
  static std::string LastLine(const std::string& text) {
    const size_t end = text.find_last_not_of('\n');
    const size_t start = text.rfind('\n', end);
    return text.substr(start == std::string::npos ? 0 : start + 1, end == std::string::npos ? end : end - start);
  }
  void StopServer() {
    cell_->process().Signal(SIGTERM);
    EXPECT_EQ(cell_->Wait().code, 0);
  }

  const int port_ = FreePort();
};

TEST_F(ServerTest, StopsCleanlyAndStartsAgain) {
  ASSERT_NO_FATAL_FAILURE(StartServer());
  ASSERT_EQ(Run({"put", "/ls/solo/a", "1"}).code, 0);
  StopServer();
  ASSERT_NO_FATAL_FAILURE(StartServer());
  EXPECT_EQ(Run({"cat", "/ls/solo/a"}).out, "1");
  StopServer();
}

TEST_F(ServerTest, DirectoryInUseAndPortInUseAreRefused) {
  ASSERT_NO_FATAL_FAILURE(StartServer());
  const Finished same = Bramah(Flags());
  EXPECT_EQ(same.code, 73);
  EXPECT_EQ(LastLine(same.err).substr(0, 25), "bramah: directory_in_use:");
  std::vector<std::string> other = Flags();
  other[6] = scratch_ + "/other";
  const Finished port = Bramah(other);
  EXPECT_EQ(port.code, 78);
  EXPECT_EQ(LastLine(port.err).substr(0, 20), "bramah: port_in_use:");
  StopServer();
}

TEST_F(ServerTest, DirectoryOfAnotherCellOrReplicaIsRefusedAndUntouched) {
  ASSERT_NO_FATAL_FAILURE(StartServer());
  ASSERT_EQ(Run({"put", "/ls/solo/a", "1"}).code, 0);
  StopServer();
  for (const std::vector<std::string>& flags : {Flags("another", 1), Flags("solo", 2)}) {
    const Finished run = Bramah(flags);
    EXPECT_EQ(run.code, 73);
    EXPECT_EQ(LastLine(run.err).substr(0, 26), "bramah: foreign_directory:") << run.err;
  }
  ASSERT_NO_FATAL_FAILURE(StartServer());
  EXPECT_EQ(Run({"cat", "/ls/solo/a"}).out, "1");
  StopServer();
}

TEST_F(ServerTest, DamagedLogIsRefusedAndKept) {
  ASSERT_NO_FATAL_FAILURE(StartServer());
  for (int i = 0; i < 3; ++i) ASSERT_EQ(Run({"put", "/ls/solo/a", std::to_string(i)}).code, 0);
  StopServer();
  // The segment in use: the one after it is allocated, and all zeros.
  std::string segment;
  std::string bytes;
  for (const auto& entry : std::filesystem::directory_iterator(scratch_ + "/data")) {
    const std::string name = entry.path().filename().string();
    std::ifstream file(entry.path(), std::ios::binary);
    std::string contents{std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
    if (!name.starts_with("wal-") || contents.find_last_not_of('\0') == std::string::npos || entry.path().string() < segment)
      continue;
    segment = entry.path().string();
    bytes = std::move(contents);
  }
  const size_t used = bytes.find_last_not_of('\0');
  ASSERT_NE(used, std::string::npos);
  // Far below the last synced batch; zeros may be the meaningless rest of a sector.
  bytes[bytes.find_last_not_of('\0', used / 2)] ^= 0x10;
  std::ofstream(segment, std::ios::binary | std::ios::in | std::ios::out) << bytes;
  const Finished run = Bramah(Flags());
  EXPECT_EQ(run.code, 65);
  EXPECT_EQ(LastLine(run.err).substr(0, 20), "bramah: corrupt_log:") << run.err;
  std::ifstream file(segment, std::ios::binary);
  EXPECT_EQ(std::string(std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()), bytes) << "evidence was changed";
}

}  // namespace
}  // namespace bramah::cli
