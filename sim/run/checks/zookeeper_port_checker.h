// ZooKeeperPortChecker checks the ZooKeeper streams of one replica, for bugs that a client would see only as a delay or as a
// reconnection. A replica either serves a stream, as master, or relays it to the master over a link [D-89]. The rules are:
//
//   cause.refusal                The replica closes the connection of a session only for a cause, such as a new term.
//   cause.feature/zk_relayed     A relay passes on each report of consumed bytes, and each close of a stream.
//   cause.feature/zk_relay_term  A relay serves a stream only in the term in which the stream began.
//   cause.limit                  The replica keeps the flow-control window of each stream and of each link.
//   zk.session                   The master grants the timeout that the client asks for, within the replica's settings.
//   zk.linearizable              The response to a four-letter word, such as `srvr`, shows the replica's state.
//
// The shortest run that breaks a rule: a client connects to a follower and closes its connection, and the follower goes on
// relaying for others without telling the master.
//
// A four-letter word is not judged if the replica's state has changed in the same step. A close by the master without a known
// cause is not judged if a memory limit is below 1 MiB, because the connection may have exceeded it. A close is silently accepted
// if the stream was neither relayed nor given a session yet.
#ifndef BRAMAH_SIM_RUN_CHECKS_ZOOKEEPER_PORT_CHECKER_H_
#define BRAMAH_SIM_RUN_CHECKS_ZOOKEEPER_PORT_CHECKER_H_

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "core/replica/server.h"
#include "sim/check/step.h"

namespace bramah::sim {

class ZooKeeperPortChecker {
 public:
  // `options` are those with which the replica runs.
  explicit ZooKeeperPortChecker(zk::Options options) : options_(std::move(options)) {}

  // Call this after each step of the replica. A Boot makes the checker forget all earlier steps.
  void AfterStep(const ProcessStep& step);

 private:
  // Names a stream by the connection on which the client's bytes arrive at this replica.
  struct StreamKey {
    ConnId conn;
    uint64_t stream = 0;  // 0 for a client of this replica. Otherwise `conn` is a link, and this is the relay's id of the client.
    friend auto operator<=>(const StreamKey&, const StreamKey&) = default;
  };
  // What has passed between one client and this replica.
  struct Conversation {
    std::string requests;     // The bytes of the client's incomplete frame.
    std::string greeting;     // The first bytes of the responses, which answer the handshake.
    Duration asked = 0;       // The timeout in the client's handshake. 0 until the handshake has arrived.
    SessionId session;        // The session that the handshake names, and later the one that its response names.
    Term term;                // The term in which the stream was first relayed, or got its session. None until then.
    ConnId relay;             // The link on which this replica relays the stream. None if it does not.
    bool may_end = false;     // Something has happened for which the replica may close the stream.
    uint64_t unread = 0;      // The bytes of responses that the client has not reported as consumed.
  };

  // Returns the key of the stream that a segment on `conn` belongs to, in either direction.
  static StreamKey KeyOf(ConnId conn, const v1::ZkSegment& segment);
  // Returns null if the stream is unknown or has ended.
  Conversation* Find(StreamKey key);

  // Follows the effects of the step in their order. Returns true if the step has sent a ZooKeeper segment.
  bool FollowEffects(const ProcessStep& step);
  void Received(ConnId conn, const v1::ZkSegment& segment);
  // Adds `data` to the client's bytes, and takes each frame that is now complete.
  void TakeFrames(Conversation& conversation, const std::string& data);
  void TakeHandshake(Conversation& conversation, std::string_view frame);
  void Sent(const ProcessStep& step, ConnId conn, const v1::ZkSegment& segment);
  // Counts `bytes` of data that are sent on `conn`, if that is a link with a window.
  void CheckLinkWindow(const ProcessStep& step, ConnId conn, size_t bytes);
  // Checks bytes that this replica sends as master to a client, directly or through a relay.
  void CheckResponseBytes(const ProcessStep& step, Conversation& conversation, const std::string& data) const;
  // Takes the session from the response to the handshake, and checks the timeout that it grants.
  void CheckGreeting(const ProcessStep& step, Conversation& conversation) const;
  // Checks the response to a four-letter word.
  void CheckWord(const ProcessStep& step, const std::string& word, const std::string& answer) const;
  // Forgets a stream that the replica has closed, and checks that it had a cause.
  void CheckClose(const ProcessStep& step, StreamKey key);
  bool HasCauseToClose(const ProcessStep& step, const Conversation& conversation) const;
  // Forgets a connection that is gone, with all streams that it has carried.
  void Forget(ConnId conn);

  zk::Options options_;
  std::map<StreamKey, Conversation> conversations_;
  // For each link that keeps a window: the bytes that this replica has sent on it, and the other end has not reported yet.
  std::map<ConnId, uint64_t> in_transit_;
  // What the replica has received as a relay and not passed on yet: the sum of the reported bytes, plus 1 for each close.
  int64_t owed_ = 0;
  Time leader_heard_at_ = INT64_MIN;  // The local time at which the replica last answered an AppendRequest of its term.
  // The replica's state after its previous step.
  LogIndex applied_before_;
  replica::Role role_before_ = replica::Role::kFollower;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_CHECKS_ZOOKEEPER_PORT_CHECKER_H_
