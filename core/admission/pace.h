// Pace: how fast each principal may ask. Pure: the caller brings the time and the requests, and takes them back.
//
// Requests beyond the rate wait in a queue of their principal, for a second at most, and then go on to the core, which takes it
// for a slow network [C-76]. None is ever refused: another copy of it may be in the log already. A copy of a
// request that is still waiting is dropped and costs nothing, or retries alone would keep their principal above the rate.
//
// What overtakes what: the requests of one connection stay in their order. Those that give something up (Close, Poison, Release,
// the end of a session) never wait, so whatever waits on the same connection goes before them, at once. Only what is no request
// overtakes requests: KeepAlives and Pings. To the core that is nothing new. After every reconnection the KeepAlive comes first,
// and then the requests that were sent before it; a reply is judged by the last item that was queued before it (D-16), and a kept
// handle by what was kept without a gap, neither by when its request was sent. What waits when its connection goes is lost
// with it, as it would be in the network. Its cost is refunded, or a client that often reconnects would never get its turn.
#ifndef BRAMAH_CORE_ADMISSION_PACE_H_
#define BRAMAH_CORE_ADMISSION_PACE_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/wire/wire.pb.h"

namespace bramah::admission {

class Pace {
 public:
  struct Request {
    ConnId conn;
    v1::Request message;
  };

  // `rate`: units a second; 0: nobody is slowed down. A unit is a request or 4 KiB of answer.
  explicit Pace(uint32_t rate) : cost_(rate == 0 ? 0 : kSecond / rate) {}
  Pace(const Pace& other);
  Pace& operator=(const Pace&) = delete;

  // A connection belongs to `principal` until Leave, which drops what waits of it.
  void Enter(Time now, ConnId conn, const std::string& principal);
  void Leave(ConnId conn);

  // Whether `request` may go on at once; else it or an equal one comes out of Next, which may be due at once.
  bool Pass(Time now, ConnId conn, const v1::Request& request);
  // The next request whose time has come.
  std::optional<Request> Next(Time now);
  // When Next has one; kNever: nothing waits.
  Time due() const { return waiting_.empty() ? kNever : waiting_.begin()->first; }
  // When the last waiting request goes on; kNever: nothing waits.
  Time last_due() const { return waiting_.empty() ? kNever : waiting_.rbegin()->first; }
  // Adds the ids of the requests that wait on `conn`.
  void ListWaiting(ConnId conn, v1::Ping& list) const;
  // `bytes` were answered on `conn`.
  void Answered(Time now, ConnId conn, size_t bytes);

  // The same accounts for a caller that queues requests itself. Charges a request that arrived at `arrived`, and returns when it
  // may go on: a second after its arrival at the latest.
  Time Charge(Time now, const std::string& principal, Time arrived);
  void Answered(Time now, const std::string& principal, size_t bytes);

  uint64_t slowed() const { return slowed_; }
  // Who asked most in the last seconds, the busiest first.
  std::vector<v1::PrincipalLoad> Busiest(Time now, size_t count) const;

 private:
  // What a principal asked in one period.
  struct Load {
    int64_t period = 0;
    uint64_t requests = 0;
    uint64_t slowed = 0;
  };
  struct Account {
    size_t connections = 0;
    Time paid_until = 0;  // the rate gives until then what was asked for
    Load load;
    Load before;  // of the latest period before that
  };
  struct Owner {
    std::map<std::string, Account>::iterator account;
    std::map<uint64_t, uint64_t> waiting;  // the ids of its requests, by their hashes
    Time last_due = 0;           // After a refund, a new request could otherwise be due before an earlier one.
  };
  struct Waiting {
    Request request;
    size_t bytes = 0;
    uint64_t hash = 0;
    Duration paid = 0;  // The request has advanced its account by this much.
  };

  // What waits on `conn` is due now, in its order.
  void Hasten(ConnId conn);
  void Pay(Time now, uint64_t units, Account& account) const;
  static Load& LoadOf(Time now, Account& account);
  // Forgets who has been gone for a while.
  void Tidy(Time now);

  Duration cost_;  // of a unit
  std::map<std::string, Account> accounts_;
  std::map<ConnId, Owner> owners_;
  // By the instant at which they go on. It rises from request to request of a connection, so this is a queue for each of them.
  std::multimap<Time, Waiting> waiting_;
  size_t bytes_ = 0;  // of all that wait
  uint64_t slowed_ = 0;
  Time tidied_at_ = 0;
};

}  // namespace bramah::admission

#endif  // BRAMAH_CORE_ADMISSION_PACE_H_
