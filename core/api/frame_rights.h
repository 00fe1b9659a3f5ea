// Who may send a replica each kind of frame. The command in a Request has its own right (core/api/command_kinds.h).
#ifndef BRAMAH_CORE_API_FRAME_RIGHTS_H_
#define BRAMAH_CORE_API_FRAME_RIGHTS_H_

#include <cstdint>

#include "core/wire/kinds.h"

namespace bramah {

enum class FrameRight : uint8_t {
  kAnyone,
  kClient,
  kOperator,  // a client whose principal is an operator [D-75]
  kReplica,
  kNobody,  // it is meant for a client or for a process of a service
};

// The switch has no default, so the compiler names a kind without a right.
constexpr FrameRight RightOf(MessageKind kind) {
  switch (kind) {
    case MessageKind::kPing:
    case MessageKind::kFarewell:
    case MessageKind::kStatusRequest: return FrameRight::kAnyone;
    case MessageKind::kRelay:  // only a proxy has channels
    case MessageKind::kCreateSession:
    case MessageKind::kKeepAlive:
    case MessageKind::kRequest: return FrameRight::kClient;
    case MessageKind::kSnapshotRequest: return FrameRight::kOperator;
    case MessageKind::kVoteRequest:
    case MessageKind::kVoteReply:
    case MessageKind::kAppendRequest:
    case MessageKind::kAppendReply:
    case MessageKind::kSnapshotChunk:
    case MessageKind::kSnapshotReply:
    case MessageKind::kStateDigest:
    case MessageKind::kZkSegment:  // on the ZooKeeper port it is no frame, but made by the driver
    case MessageKind::kTimeoutNow: return FrameRight::kReplica;
    case MessageKind::kNone:
    case MessageKind::kHello:  // the driver consumes the one that opens a connection
    case MessageKind::kCreateSessionReply:
    case MessageKind::kKeepAliveReply:
    case MessageKind::kReply:
    case MessageKind::kServiceMessage:
    case MessageKind::kStatusReply: break;
  }
  return FrameRight::kNobody;
}

}  // namespace bramah

#endif  // BRAMAH_CORE_API_FRAME_RIGHTS_H_
