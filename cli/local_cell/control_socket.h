// How a command reaches a `bramah cell up` on this machine: by a socket in the directory of its cell, DIR/control, to which only
// the user who started it may connect. An order is one line of JSON, and so is the answer: an object, or {"error":{...}}.
#ifndef BRAMAH_CLI_LOCAL_CELL_CONTROL_SOCKET_H_
#define BRAMAH_CLI_LOCAL_CELL_CONTROL_SOCKET_H_

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <system_error>

#include "asio/io_context.hpp"
#include "asio/local/stream_protocol.hpp"
#include "core/base/time.h"
#include "net_real/base/clock.h"
#include "net_real/base/failure.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {

// The address of the socket in a directory. It leads through the descriptor of the directory, for a path may be longer than the
// 107 bytes that an address holds.
class ControlAddress {
 public:
  explicit ControlAddress(const std::string& directory);
  ControlAddress(const ControlAddress&) = delete;
  ~ControlAddress();

  // Why the directory cannot be used; none: it can.
  std::error_code error() const { return error_; }
  std::string path() const;

 private:
  const int fd_;
  const std::error_code error_;
};

// The end of `cell up`.
class ControlSocket {
 public:
  // Does what it is told, at once, and says what the answer is. `order` is any JSON.
  using Obey = std::function<std::optional<net_real::Failure>(const nlohmann::json& order, nlohmann::ordered_json* answer)>;

  // The connections outlive this object and go with `io`: who waits for the end of the cell waits for that.
  ControlSocket(asio::io_context& io, const std::string& directory, Obey obey);
  ControlSocket(const ControlSocket&) = delete;
  ~ControlSocket();  // removes the socket

  // Takes the place of whatever an earlier process has left there. REQUIRES: nobody else uses the directory.
  std::error_code Listen();

 private:
  void Accept();

  const ControlAddress address_;
  const std::shared_ptr<const Obey> obey_;
  asio::local::stream_protocol::acceptor acceptor_;
  net_real::BootTimer pause_;  // after a failure, before the next is accepted
  bool listens_ = false;
};

// The end of a command.
class ControlClient {
 public:
  // `directory` as the user named it. Nothing waits beyond `deadline`.
  ControlClient(std::string directory, Time deadline);

  // Once. Exit 69 if no cell runs there, or it does not answer in time; else a failure is the answer.
  std::optional<net_real::Failure> Ask(const nlohmann::ordered_json& order, nlohmann::json* answer);
  // After Ask: until `cell up` has stopped its replicas, freed its directory and exited. False if that takes too long.
  bool AwaitEnd();

 private:
  std::optional<net_real::Failure> Connect();
  // Runs until `done`.
  void Run(const bool& done);
  void Abandon();

  const std::string directory_;
  const Time deadline_;
  asio::io_context io_{1};
  asio::local::stream_protocol::socket socket_{io_};
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_LOCAL_CELL_CONTROL_SOCKET_H_
