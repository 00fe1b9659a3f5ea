#include "core/admission/response_windows.h"

#include <algorithm>
#include <utility>

#include "core/api/command_kinds.h"

namespace bramah::admission {
namespace {

constexpr Duration kResponseDelayMax = 500 * kMillisecond;

uint64_t BulkOf(const v1::Outcome& outcome) {
  const bool is_list = !outcome.children().empty() || !outcome.locks().empty() || !outcome.sessions().empty();
  return is_list ? outcome.ByteSizeLong() : outcome.contents().size();
}

}  // namespace

void ResponseWindows::Enter(ConnId conn, Duration lease) {
  const Duration delay_max = lease > 0 ? std::min(kResponseDelayMax, lease / 16) : kResponseDelayMax;
  windows_.try_emplace(conn, Window{.bytes = ByteWindow(window_bytes_), .delay_max = delay_max});
}

void ResponseWindows::Leave(ConnId conn) {
  const auto window = windows_.extract(conn);
  if (!window.empty() && !window.mapped().bytes.open()) --closed_;
  waiting_.Drop(conn);
}

bool ResponseWindows::MustWait(ConnId conn, v1::CommandKind kind) const {
  if (closed_ == 0 || !MayHaveLongResponse(kind)) return false;
  const auto window = windows_.find(conn);
  return window != windows_.end() && !window->second.bytes.open();
}

void ResponseWindows::Answered(Time now, ConnId conn, const v1::Outcome& outcome, Effects& out) {
  const uint64_t bytes = BulkOf(outcome);
  const auto found = ByteWindow(window_bytes_).IsNegligible(bytes) ? windows_.end() : windows_.find(conn);
  if (found == windows_.end()) return;
  Window& window = found->second;
  const bool was_open = window.bytes.open();
  window.bytes.Sent(bytes);
  if (was_open && !window.bytes.open()) ++closed_;
  AskIfDue(now, conn, window, out);
}

void ResponseWindows::AskIfDue(Time now, ConnId conn, Window& window, Effects& out) const {
  if (window.asked_bytes != 0 || !window.bytes.half_full()) return;
  window.asked_bytes = window.bytes.in_flight();
  window.asked_at = now;
  out.Send<v1::Ping>(conn).set_number(mark_ | ++window.pings);
}

void ResponseWindows::OnAcknowledged(Time now, ConnId conn, uint64_t number, Effects& out) {
  const auto found = windows_.find(conn);
  if (found == windows_.end() || found->second.asked_bytes == 0 || number != (mark_ | found->second.pings)) return;
  Window& window = found->second;
  if (!window.bytes.open()) --closed_;
  window.bytes.Acknowledged(std::exchange(window.asked_bytes, 0), /*limited=*/true, now - window.asked_at > window.delay_max);
  if (!window.bytes.open()) ++closed_;
  AskIfDue(now, conn, window, out);
}

std::optional<v1::Request> ResponseWindows::Next(ConnId conn) {
  if (!waiting_.Has(conn) || !windows_.at(conn).bytes.open()) return std::nullopt;
  return waiting_.PopOf(conn);
}

void ResponseWindows::ListWaiting(ConnId conn, v1::Ping& list, Effects& out) const {
  if (!waiting_.Has(conn)) return;
  waiting_.List(conn, list);
  out.Send<v1::Ping>(conn).set_number(mark_ | windows_.at(conn).pings);
}

}  // namespace bramah::admission
