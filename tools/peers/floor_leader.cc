#include "tools/peers/floor_leader.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <thread>
#include <utility>
#include <vector>

#include "tools/peers/load.h"

namespace peers {
namespace {

using asio::ip::tcp;

constexpr size_t kLogBytes = 64 << 20;
constexpr size_t kReadBytes = 1 << 20;

// Writes and syncs all that there is to read, again and again, and answers how many bytes that were so far.
[[noreturn]] void KeepLog(tcp::socket socket, const std::string& path) {
  socket.set_option(tcp::no_delay(true));
  std::vector<char> buffer(kReadBytes);
  const int file = open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC, 0600);
  // Zeros, and not just room: a sync would have to write which parts of it are used.
  for (size_t size = 0; size < kLogBytes; size += buffer.size())
    if (write(file, buffer.data(), buffer.size()) < 0) Fail("cannot write " + path);
  if (fsync(file) != 0) Fail("cannot sync " + path);
  size_t offset = 0;
  for (uint64_t synced = 0;;) {
    std::error_code error;
    const size_t size = socket.read_some(asio::buffer(buffer), error);
    if (error) std::_Exit(0);  // the leader has ended
    if (offset + size > kLogBytes) offset = 0;
    if (pwrite(file, buffer.data(), size, static_cast<off_t>(offset)) < 0 || fdatasync(file) != 0) Fail("cannot write " + path);
    offset += size;
    synced += size;
    asio::write(socket, asio::buffer(&synced, sizeof synced), error);
  }
}

[[noreturn]] void JoinAndKeepLog(const tcp::endpoint& leader, const std::string& path) {
  asio::io_context io;
  tcp::socket socket(io);
  socket.connect(leader);
  KeepLog(std::move(socket), path);
}

}  // namespace

FloorLeader::FloorLeader(int argc, char** argv) : acceptor_(io_, tcp::v4()) {
  if (argc != 3) Fail(std::string("usage: ") + argv[0] + " PORT DIRECTORY");
  std::error_code error;
  acceptor_.set_option(tcp::acceptor::reuse_address(true));
  acceptor_.bind(tcp::endpoint(asio::ip::address_v4::loopback(), std::strtoul(argv[1], nullptr, 10)), error);
  if (!error) acceptor_.listen(tcp::acceptor::max_listen_connections, error);
  if (error) Fail(std::string("cannot listen on port ") + argv[1] + ": " + error.message());
  tcp::acceptor followers(io_, tcp::endpoint(asio::ip::address_v4::loopback(), 0));
  for (size_t i = 0; i < logs_.size(); ++i) {
    const std::string path = std::string(argv[2]) + "/log-" + std::to_string(i);
    const bool own = i + 1 == logs_.size();  // last, for no process is made when there are threads
    if (own) {
      std::thread([path, to = followers.local_endpoint()] { JoinAndKeepLog(to, path); }).detach();
    } else if (fork() == 0) {
      JoinAndKeepLog(followers.local_endpoint(), path);
    }
    logs_[i] = std::make_shared<Connection>(followers.accept());
    logs_[i]->Start(Each<uint64_t>([this, i](uint64_t length) { OnSynced(i, length); }), [] { Fail("a follower ended"); });
  }
  Accept();
}

uint64_t FloorLeader::Append(std::string_view bytes) {
  for (const auto& log : logs_) log->Send(bytes);
  return length_ += bytes.size();
}

void FloorLeader::Accept() {
  acceptor_.async_accept([this](std::error_code error, tcp::socket socket) {
    if (error) Fail("cannot accept: " + error.message());
    OnClient(std::make_shared<Connection>(std::move(socket)));
    Accept();
  });
}

void FloorLeader::OnSynced(size_t log, uint64_t length) {
  synced_[log] = length;
  std::array<uint64_t, 3> sorted = synced_;
  std::sort(sorted.begin(), sorted.end());
  OnCommitted(sorted[1]);
}

}  // namespace peers
