// Application: what runs at a client of a simulated cell, above the client library. The simulator's own is Actor, which carries out the
// operations of a plan; programs bring their own services. Pure: calls and wishes to be woken come out, answers go in.
#ifndef BRAMAH_SIM_APP_APPLICATION_H_
#define BRAMAH_SIM_APP_APPLICATION_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/admin/replacement.h"
#include "core/api/event.h"
#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/client/client.h"
#include "core/wire/wire.pb.h"
#include "sim/app/resource.h"
#include "sim/app/service.h"
#include "sim/plan/plan.pb.h"

namespace bramah::sim {

class Application {
 public:
  // Of a session, as if in a file: who has it may take the session over.
  struct Token {
    uint64_t session = 0;
    uint64_t nonce_high = 0;
    uint64_t nonce_low = 0;
  };
  // kOrdered: an operator's command has ended. kBackup: a member is to be asked for its state.
  struct Order {
    v1::Command command;
    Time began = 0;          // real; no later than its first call
    v1::Code code = v1::OK;  // OK: it is done; TIMED_OUT: it was given up
    std::string endpoint;    // kBackup
    uint64_t applied_at_least = 0;
    uint32_t idle_polls = 0;  // its latest calls that listed the members and found only voters
    std::vector<admin::Listed> list = {};  // of a REPLACE
    const v1::Operation* operation = nullptr;  // that it carries out; null or of no kind: it is not in the plan
    v1::Configuration members = {};            // kBackup
  };
  // What an input makes the application want; the world appends events for it.
  struct Wish {
    enum Kind : uint8_t { kCall, kWake, kRequest, kOrdered, kBackup, kRepeat } kind;
    // kCall: slot of the call; kWake: tag to be handed to Woken; kRequest: number in requests(); kOrdered, kBackup: in orders();
    // kRepeat: in operations(), of a loop whose round has ended
    uint32_t id;
    Duration after = 0;   // kWake
  };
  struct PendingCall {
    CallId id;             // none: the slot is free
    bool issued = false;   // the library was told
    bool wait = true;      // out a jeopardy
    v1::Command command;
    std::string path;      // that the call is about
    uint32_t task = 0;
    uint32_t session = 0;  // ordinal of the application's session it belongs to
  };


  // `operations` are those of this client in the order of their times, and outlive the application.
  explicit Application(std::vector<const v1::Operation*> operations) : operations_(std::move(operations)) {}
  virtual ~Application() = default;

  // What the clock of its process shows; before every input.
  void SetClock(Time now) { now_ = now; }
  // The library under it, for as long as the process lives.
  void SetView(const client::ClientView* view) { view_ = view; }

  // ---- inputs; each may add wishes
  virtual void Started() = 0;                // the client process booted, first time or again
  virtual void Stopped() = 0;                // it died, with all that was in memory
  virtual void Due(uint32_t operation) = 0;  // operations()[operation] is due
  virtual void Woken(uint32_t tag) = 0;
  virtual void Answered(CallId call, const v1::Outcome& outcome) = 0;
  virtual void Heard(uint32_t /*from*/, const std::string& /*text*/) {}  // what another client's application sent
  // The library did something; what it tells of that, and its answers, come next.
  virtual void Stepped() {}
  virtual void Told(const CoreEvent&) {}
  virtual void SessionEnded() {}             // one of these events
  virtual void Notified(const CoreEvent&) {}  // those of what a handle watches
  // Before a TAKE_OVER: of the other's latest session.
  virtual void Learn(const Token&) {}
  // Before a REPLACE: what its look-up finds, and after how long a member counts as dead.
  virtual void LookedUp(const v1::Operation&, const std::vector<admin::Listed>& /*list*/, Duration /*dead_for*/) {}
  // Somebody else's sequencer is to be checked by this client.
  virtual void Check(const std::string& /*sequencer*/, v1::LockMode) {}

  // Carries out an operator's command that is not in the plan, at the real instant `now`; false if it cannot now.
  virtual bool Command(const v1::Command& /*order*/, Time /*now*/) { return false; }

  // The call in `slot`, to be handed to the library now.
  virtual const PendingCall& Issue(uint32_t slot) = 0;
  // The operation whose result is the answer `code` to this unanswered call; null if there is none.
  virtual const v1::Operation* OperationDecidedBy(CallId, v1::Code /*code*/) const { return nullptr; }
  virtual Token token() const { return {}; }
  // Null unless it is a process of a user's service.
  virtual Service* service() { return nullptr; }
  std::vector<Wish>& wishes() { return wishes_; }
  const std::vector<const v1::Operation*>& operations() const { return operations_; }
  // What was sent since the start of the process.
  const std::vector<ResourceRequest>& requests() const { return requests_; }
  const std::vector<Order>& orders() const { return orders_; }

  // ---- for the liveness phase
  virtual bool idle() const { return true; }
  // Whether a call of the plan is unanswered.
  virtual bool calling() const { return false; }
  // What it still waits for, in words.
  virtual std::string Describe() const { return {}; }
  // Sum of the times that unfinished tasks mean to hold something.
  virtual Duration HoldsLeft() const { return 0; }
  virtual uint32_t tasks() const { return 0; }

 protected:
  const client::ClientView* view() const { return view_; }

  Time now_ = 0;
  std::vector<const v1::Operation*> operations_;
  std::vector<Wish> wishes_;
  std::vector<ResourceRequest> requests_;
  std::vector<Order> orders_;

 private:
  const client::ClientView* view_ = nullptr;
};

// Makes the application of client "cM".
using MakeApplication = std::function<std::unique_ptr<Application>(uint32_t number, std::vector<const v1::Operation*> operations)>;

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_APP_APPLICATION_H_
