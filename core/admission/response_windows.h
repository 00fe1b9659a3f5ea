// ResponseWindows: flow control from a replica or a proxy to its clients [D-129]. A short request can ask for a long response, so
// a read is answered only while its connection has room, and otherwise waits as a request.
//
// A Ping follows the responses. A connection keeps order, so the client's answer to it acknowledges all bytes before it, also
// those in the buffers of the kernel or of a proxy.
#ifndef BRAMAH_CORE_ADMISSION_RESPONSE_WINDOWS_H_
#define BRAMAH_CORE_ADMISSION_RESPONSE_WINDOWS_H_

#include <cstdint>
#include <map>
#include <optional>

#include "core/admission/backlog.h"
#include "core/api/effects.h"
#include "core/base/byte_window.h"
#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/wire/wire.pb.h"

namespace bramah::admission {

class ResponseWindows {
 public:
  // A client behind a proxy gets the Pings of both, so their numbers differ in this bit.
  static constexpr uint64_t kOfProxy = uint64_t{1} << 63;

  // `window_bytes`: the largest window. `mark`: 0 or kOfProxy.
  ResponseWindows(uint64_t window_bytes, uint64_t mark) : window_bytes_(window_bytes), mark_(mark) {}

  // A connection has a window from Enter until Leave, which drops its waiting reads. `lease`: that its client has chosen, or 0.
  void Enter(ConnId conn, Duration lease);
  void Leave(ConnId conn);

  // Whether a command of this kind has to wait. Then its request goes to Defer.
  bool MustWait(ConnId conn, v1::CommandKind kind) const;
  void Defer(ConnId conn, const v1::Request& request) { waiting_.Push(conn, request); }
  // The response has just been sent.
  void Answered(Time now, ConnId conn, const v1::Outcome& outcome, Effects& out);
  // The client has answered a Ping. Next may then have reads.
  void OnAcknowledged(Time now, ConnId conn, uint64_t number, Effects& out);
  // The oldest waiting read of the connection, if there is room for its response.
  std::optional<v1::Request> Next(ConnId conn);

  // Adds the ids of the waiting reads. If there are any, the Ping may have been lost, and is repeated.
  void ListWaiting(ConnId conn, v1::Ping& list, Effects& out) const;

 private:
  struct Window {
    ByteWindow bytes;
    Duration delay_max = 0;  // A later acknowledgement shrinks the window.
    uint64_t pings = 0;
    uint64_t asked_bytes = 0;  // That were in flight at the latest Ping; 0 once it is answered.
    Time asked_at = 0;
  };

  void AskIfDue(Time now, ConnId conn, Window& window, Effects& out) const;

  uint64_t window_bytes_;
  uint64_t mark_;
  std::map<ConnId, Window> windows_;
  size_t closed_ = 0;  // While no window is, nothing has to be looked up.
  Backlog waiting_;
};

}  // namespace bramah::admission

#endif  // BRAMAH_CORE_ADMISSION_RESPONSE_WINDOWS_H_
