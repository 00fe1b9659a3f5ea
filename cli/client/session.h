// CellSession: for commands that speak the protocol itself, as those of operators do; others use library.h.
#ifndef BRAMAH_CLI_CLIENT_SESSION_H_
#define BRAMAH_CLI_CLIENT_SESSION_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "bramah/internal/client/unreached.h"
#include "cli/client/library.h"
#include "cli/client/token_file.h"
#include "core/api/path.h"
#include "core/wire/wire.pb.h"
#include "net_real/client.h"
#include "ui/terminal/context.h"

namespace bramah::cli {

// What an outcome other than OK means for `name`, "/ls/demo/a".
Failure FailureOfOutcome(const v1::Outcome& outcome, const std::string& name);

class CellSession {
 public:
  // `context` is borrowed. Nothing is sent before Open.
  CellSession(const Context& context, const std::string& cell, std::function<void(const CoreEvent&)> on_event = nullptr);
  // On a loop that others share. `io` outlives it.
  CellSession(const Context& context, asio::io_context& io);
  // Ends the session, so that nothing of it lingers until its lease ends.
  ~CellSession();

  // The token of the session is kept in this file. If it holds that of a process which is gone, what that has left ends before
  // the new session begins. Before Open.
  void KeepTokenIn(const std::string& path) { token_path_ = path; }
  // Uses only the cell of `record`, from an earlier session of this process [D-100]. Before Open.
  void StartFrom(const v1::CellRecord& record) { record_ = record; }
  // Opens a session; exit 78 without endpoints or with those of several cells, 69 if no master answers in time, or once
  // `abandoned` returns true.
  std::optional<Failure> Open(const std::function<bool()>& abandoned = [] { return false; });
  // One call within what is left of --timeout since Open. `name` is only for the message.
  std::optional<Failure> Call(const v1::Command& command, const std::string& name, v1::Outcome* outcome);

  net_real::RealClient& client() { return *client_; }
  // As the user or the list of cells named it, or "local".
  const std::string& cell() const { return cell_; }
  // Local instant at which --timeout ends.
  Time deadline() const { return deadline_; }
  // Why no master answers, as far as can be told.
  Failure Unavailable() const { return Unavailable(client_->view()); }
  // The same of another client with these endpoints, which a replica may have turned away.
  Failure Unavailable(const net_real::ClientView& other) const;

 private:
  Sought WhatIsSought() const { return {cell_, context_.endpoints, context_.timeout}; }
  net_real::ClientOptions ClientOptions(std::function<void(const CoreEvent&)> on_event) const;
  Duration Goodbye() const;

  const Context& context_;
  const std::string cell_;
  const bool is_observed_ = false;  // Somebody takes its events, including the one of its end.
  Time deadline_ = 0;
  std::string token_path_;
  TokenFile token_;
  v1::CellRecord record_;
  std::unique_ptr<net_real::RealClient> client_;
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_CLIENT_SESSION_H_
