#include "sim/trace/event_text.h"

#include <algorithm>
#include <string_view>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "sim/base/timeline_phrases.h"

namespace bramah::sim {
namespace {

std::string WhyItEnds(uint32_t reason) {
  switch (reason) {
    case v1::END_UNKNOWN: return "";
    case v1::END_NO_KEEPALIVE: return ": its lease ran out without a KeepAlive";
    case v1::END_CLOSED: return ": the client closed it";
    case v1::END_ABANDONED: return ": the client gave it up";
    case v1::END_IDLE: return ": it was idle";
    case v1::END_TAKEN_OVER: return ": another client took it over";
    case v1::END_UNACKNOWLEDGED: return ": its lease ran out while the client acknowledged nothing";
    case v1::END_BY_OPERATOR: return ": an operator ended it";
    case v1::END_ROLLED_BACK: return ": the master lacks entries that the session has seen";
    default: return ": " + v1::SessionEnd_Name(static_cast<v1::SessionEnd>(reason));
  }
}

std::string SessionEventText(const CoreEvent& event, const std::string& session, const std::string& lock) {
  switch (event.kind) {
    case CoreEvent::kSessionClosing: return absl::StrCat("began to close ", session, WhyItEnds(event.reason));
    case CoreEvent::kSessionOpened: return absl::StrCat(phrase::kOpened, session);
    case CoreEvent::kSessionJeopardy: return absl::StrCat("no longer trusts its lease: ", session, " is in jeopardy");
    case CoreEvent::kSessionSafe: return absl::StrCat("has a lease again: ", session, " is safe");
    case CoreEvent::kSessionEnded: return absl::StrCat("knows that ", session, " ended", WhyItEnds(event.reason));
    case CoreEvent::kLockHeld:
      return absl::StrCat("believes that it holds ", lock, event.mode == v1::SHARED ? " shared" : "", ", generation ",
                          PositionText(event.generation.value()));
    case CoreEvent::kLockDropped: return absl::StrCat("no longer holds ", lock);
    default: return "";
  }
}

std::string NanosecondsText(uint64_t number) {
  return number >= static_cast<uint64_t>(kNever) ? "the end of time" : TimeText(static_cast<Time>(number));
}

}  // namespace

std::string PercentText(uint64_t ppm) {
  std::string text = absl::StrCat(ppm / 10'000, ".", absl::Dec(ppm % 10'000, absl::kZeroPad4));
  text.erase(text.find_last_not_of('0') + 1);
  if (text.back() == '.') text.pop_back();
  return text + " %";
}

std::string DriftText(int64_t ppm) { return ppm < 0 ? PercentText(-ppm) + " slow" : PercentText(ppm) + " fast"; }

std::string ReadableText(const std::string& message) {
  constexpr uint64_t kPositionMin = uint64_t{1} << 48;
  std::string text;
  for (size_t at = 0; at < message.size();) {
    const bool begins_word = text.empty() || text.back() == ' ' || text.back() == '=';
    const size_t end = begins_word ? std::min(message.find_first_not_of("0123456789", at), message.size()) : at;
    uint64_t number = 0;
    if (end == at || !absl::SimpleAtoi(message.substr(at, end - at), &number)) {
      text += message[at++];
      continue;
    }
    const std::string_view rest = std::string_view(message).substr(end);
    if (rest.starts_with(" ns") && (rest.size() == 3 || !absl::ascii_isalnum(static_cast<unsigned char>(rest[3])))) {
      text += NanosecondsText(number);
      at = end + 3;
      continue;
    }
    if (text.ends_with("_ns: ") || text.ends_with("_ns=")) {
      text.erase(text.rfind("_ns"), 3).append(NanosecondsText(number));
    } else if (text.ends_with("call ") || text.ends_with("call=")) {
      absl::StrAppend(&text, CallNumber(number));
    } else {
      text += number >= kPositionMin && number % kPositionMin < UINT32_MAX ? PositionText(number) : message.substr(at, end - at);
    }
    at = end;
  }
  return text;
}

std::string EventText(const CoreEvent& event, const std::string& session, const std::string& lock) {
  switch (event.kind) {
    case CoreEvent::kRecovered:
      return absl::StrCat(phrase::kRecoveredTerm, event.term.value(), ", last index ", event.index.value());
    case CoreEvent::kVoteGranted:
      return absl::StrCat(phrase::kVotedFor, " r", event.replica.value(), " in term ", event.term.value());
    case CoreEvent::kBecameCandidate: return absl::StrCat(phrase::kIsCandidate, " in term ", event.term.value());
    case CoreEvent::kBecameLeader: return absl::StrCat(phrase::kBecameLeader, " of term ", event.term.value());
    case CoreEvent::kSteppedDown: return absl::StrCat("stepped down in term ", event.term.value());
    case CoreEvent::kMasterServing: return absl::StrCat(phrase::kServesAsMaster, " in epoch ", PositionText(event.epoch.value()));
    case CoreEvent::kLeaseMaxProposed: return absl::StrCat("proposes leases of up to ", TimeText(event.time));
    case CoreEvent::kSnapshotTaken: return absl::StrCat(phrase::kTookSnapshot, " at index ", event.index.value());
    case CoreEvent::kSnapshotInstalled: return absl::StrCat("installed a snapshot of index ", event.index.value());
    case CoreEvent::kClockDoubted: return "distrusts its clock";
    case CoreEvent::kClockTrusted: return "trusts its clock again";
    case CoreEvent::kPeerRefused:
      return absl::StrCat("and r", event.replica.value(), " refuse each other: ", v1::Code_Name(event.code));
    case CoreEvent::kWriteTooLarge:
      return absl::StrCat("holds back a ", v1::CommandKind_Name(event.command), " that is too large for some members");
    case CoreEvent::kStoodStill: return absl::StrCat("was paused for ", TimeText(event.time));
    case CoreEvent::kFileDamaged: return "finds a damaged file, and replaces it by a new snapshot";
    case CoreEvent::kStorageWaits: return "waits for disk space, descriptors or memory";
    case CoreEvent::kStorageServes: return "has completed its delayed writes";
    case CoreEvent::kTransferred:
      return absl::StrCat("asks r", event.replica.value(), " to lead after term ", event.term.value());
    case CoreEvent::kMasterFound:
      return event.replica ? absl::StrCat(phrase::kFoundMaster, " r", event.replica.value())
                           : absl::StrCat(phrase::kFoundMaster, " through a proxy");
    case CoreEvent::kProxyServing: return absl::StrCat("(proxy) ", phrase::kFoundMaster, " r", event.replica.value());
    case CoreEvent::kProxyLostMaster: return "(proxy) lost the master";
    case CoreEvent::kProxyClosed: return "(proxy) has no master and sends clients away";
    default: return SessionEventText(event, session, lock);
  }
}

}  // namespace bramah::sim
