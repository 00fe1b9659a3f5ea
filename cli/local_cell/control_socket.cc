#include "cli/local_cell/control_socket.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <utility>

#include "asio/buffer.hpp"
#include "asio/read.hpp"
#include "asio/read_until.hpp"
#include "asio/write.hpp"
#include "ui/terminal/json_text.h"
#include "ui/terminal/shell_word.h"

namespace bramah::cli {
namespace {

using asio::local::stream_protocol;
using net_real::Failure;
using nlohmann::json;
using nlohmann::ordered_json;

constexpr size_t kLineMax = 64 << 10;
constexpr Duration kPauseAfterFailure = 100 * kMillisecond;

// One order and its answer. Kept by its pending operation: in the end that of waiting until the other side is gone.
struct Exchange : std::enable_shared_from_this<Exchange> {
  Exchange(stream_protocol::socket taken, std::shared_ptr<const ControlSocket::Obey> told)
      : socket(std::move(taken)), obey(std::move(told)) {}

  void Begin() {
    const auto on_line = [self = shared_from_this()](std::error_code error, size_t) {
      if (!error) self->Answer();
    };
    asio::async_read_until(socket, asio::dynamic_buffer(line, kLineMax), '\n', on_line);
  }

  void Answer() {
    ordered_json answer;
    const std::optional<Failure> failure = (*obey)(json::parse(line, nullptr, /*allow_exceptions=*/false), &answer);
    if (failure.has_value()) {
      const ordered_json error = {{"exit_code", failure->exit_code},
                                  {"code", failure->code},
                                  {"message", failure->cause},
                                  {"remedy", failure->remedy}};
      answer = {{"error", error}};
    }
    line = JsonText(answer) + "\n";
    asio::async_write(socket, asio::buffer(line), [self = shared_from_this()](std::error_code error, size_t) {
      if (!error) self->socket.async_wait(stream_protocol::socket::wait_read, [self](std::error_code) {});
    });
  }

  stream_protocol::socket socket;
  const std::shared_ptr<const ControlSocket::Obey> obey;
  std::string line;
};

std::error_code LastError() { return {errno, std::system_category()}; }

std::string TextOf(const json& object, const char* key) {
  return object.contains(key) && object[key].is_string() ? object[key].get<std::string>() : "";
}

// What an answer says that is an error; nothing if it is none.
std::optional<Failure> FailureIn(const json& answer) {
  if (!answer.is_object())
    return Failure{net_real::kExitInternal, "internal", "the response of 'bramah cell up' is not JSON", "report this bug"};
  if (!answer.contains("error")) return std::nullopt;
  const json& error = answer["error"];
  const bool coded = error.is_object() && error.contains("exit_code") && error["exit_code"].is_number_integer();
  return Failure{coded ? error["exit_code"].get<int>() : net_real::kExitInternal, TextOf(error, "code"), TextOf(error, "message"),
                 TextOf(error, "remedy")};
}

Failure NoCell(const std::string& directory) {
  return {net_real::kExitUnavailable, "no_cell", "no cell is running in " + directory,
          "start it with 'bramah cell up --dir " + Quoted(directory) + "', or pass another --dir"};
}

// Waits for the exit of the process at the other end of `socket`, which follows its close by an instant. Does nothing if that
// process is gone or in another PID namespace, or on Linux before 5.3.
void AwaitPeerExit(int socket, Time deadline) {
  constexpr int kPidfdOpen = 434;  // Older C libraries have no name for this system call.
  ucred peer{};
  socklen_t size = sizeof(peer);
  if (getsockopt(socket, SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0) return;
  pollfd process{static_cast<int>(syscall(kPidfdOpen, peer.pid, 0)), POLLIN, 0};
  if (process.fd < 0) return;
  poll(&process, 1, static_cast<int>(std::clamp<Duration>(deadline - net_real::Now(), 0, 60 * kSecond) / kMillisecond));
  close(process.fd);
}

}  // namespace

ControlAddress::ControlAddress(const std::string& directory)
    : fd_(open(directory.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC)), error_(fd_ < 0 ? LastError() : std::error_code()) {}

ControlAddress::~ControlAddress() {
  if (fd_ >= 0) close(fd_);
}

std::string ControlAddress::path() const { return "/proc/self/fd/" + std::to_string(fd_) + "/control"; }

// ----------------------------------------------------------------------------------------------------------------- `cell up`

ControlSocket::ControlSocket(asio::io_context& io, const std::string& directory, Obey obey)
    : address_(directory), obey_(std::make_shared<const Obey>(std::move(obey))), acceptor_(io), pause_(io) {}

ControlSocket::~ControlSocket() {
  if (listens_) unlink(address_.path().c_str());
}

std::error_code ControlSocket::Listen() {
  if (address_.error()) return address_.error();
  const std::string path = address_.path();
  const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);  // asio's own would be inherited by replicas
  if (fd < 0) return LastError();
  acceptor_.assign(stream_protocol(), fd);
  unlink(path.c_str());
  std::error_code error;
  acceptor_.bind(stream_protocol::endpoint(path), error);
  if (error) return error;
  listens_ = true;
  if (chmod(path.c_str(), S_IRUSR | S_IWUSR) != 0) return LastError();  // before anybody can connect
  acceptor_.listen(asio::socket_base::max_listen_connections, error);
  if (!error) Accept();
  return error;
}

void ControlSocket::Accept() {
  acceptor_.async_accept([this](std::error_code error, stream_protocol::socket socket) {
    if (error == asio::error::operation_aborted) return;
    if (!error) {
      fcntl(socket.native_handle(), F_SETFD, FD_CLOEXEC);
      std::make_shared<Exchange>(std::move(socket), obey_)->Begin();
      return Accept();
    }
    pause_.expires_at(net_real::ToTimePoint(net_real::Now() + kPauseAfterFailure));
    pause_.async_wait([this](std::error_code cancelled) {
      if (!cancelled) Accept();
    });
  });
}

// ----------------------------------------------------------------------------------------------------------------- a command

ControlClient::ControlClient(std::string directory, Time deadline) : directory_(std::move(directory)), deadline_(deadline) {}

void ControlClient::Run(const bool& done) {
  io_.restart();
  while (!done && net_real::Now() < deadline_) io_.run_one_for(std::chrono::nanoseconds(deadline_ - net_real::Now()));
}

std::optional<Failure> ControlClient::Connect() {
  const ControlAddress address(directory_);
  std::error_code error = address.error();
  if (!error) socket_.connect(stream_protocol::endpoint(address.path()), error);
  if (!error) return std::nullopt;
  if (error.value() != EACCES) return NoCell(directory_);
  return Failure{net_real::kExitPermission, "not_permitted", "this user may not control the cell in " + directory_,
                 "run this as the user who started it"};
}

std::optional<Failure> ControlClient::Ask(const ordered_json& order, json* answer) {
  if (auto failure = Connect()) return failure;
  std::error_code error;
  asio::write(socket_, asio::buffer(JsonText(order) + "\n"), error);
  std::string line;
  bool done = false;
  if (!error) {
    asio::async_read_until(socket_, asio::dynamic_buffer(line), '\n', [&](std::error_code failed, size_t) {
      error = failed;
      done = true;
    });
    Run(done);
    if (!done) {
      Abandon();
      return Failure{net_real::kExitUnavailable, "unavailable", "the 'bramah cell up' of " + directory_ + " does not answer",
                     "resume it if it is suspended, or raise --timeout; it may still carry out this request"};
    }
  }
  if (error) return NoCell(directory_);  // any more
  *answer = json::parse(line, nullptr, /*allow_exceptions=*/false);
  return FailureIn(*answer);
}

bool ControlClient::AwaitEnd() {
  bool done = false;
  char byte = 0;
  asio::async_read(socket_, asio::buffer(&byte, 1), [&done](std::error_code, size_t) { done = true; });
  Run(done);
  done ? AwaitPeerExit(socket_.native_handle(), deadline_) : Abandon();
  return done;
}

// What is under way refers to variables of its caller.
void ControlClient::Abandon() {
  socket_.close();
  io_.restart();
  io_.run();
}

}  // namespace bramah::cli
