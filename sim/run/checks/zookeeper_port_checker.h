// ZooKeeperPortChecker: judges the ZooKeeper streams of one replica, where clients would only see a delay or a reconnection
// [D-89].
//
//   cause.refusal    It closes the connection of a session only for a cause.
//   cause.feature    As a relay it passes on each report and each close, and only in the term in which the stream began.
//   cause.limit      It keeps the windows of streams and links.
//   zk.session       It grants the timeout that the client asks for, within its settings.
//   zk.linearizable  Four-letter words show its state.
#ifndef BRAMAH_SIM_RUN_CHECKS_ZOOKEEPER_PORT_CHECKER_H_
#define BRAMAH_SIM_RUN_CHECKS_ZOOKEEPER_PORT_CHECKER_H_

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
  explicit ZooKeeperPortChecker(zk::Options options) : options_(std::move(options)) {}

  void AfterStep(const ProcessStep& step);

 private:
  using Key = std::pair<ConnId, uint64_t>;  // It is a connection and a stream, which is 0 for the replica's own client.
  struct Conversation {
    std::string requests;  // The bytes of the client's incomplete frame.
    std::string greeting;  // The first bytes of the responses.
    Duration asked = 0;    // The timeout in its handshake; 0 until that has come.
    bool extras = false;   // The cell had them by then.
    SessionId session;
    Term term;     // It was relayed or got its session in this term; none until then.
    ConnId relay;  // It is relayed on this connection.
    bool may_end = false;
    uint64_t unread = 0;
  };

  void Received(const ProcessStep& step, ConnId conn, const v1::ZkSegment& segment);
  void TakeRequest(const ProcessStep& step, Conversation& conversation, std::string_view frame);
  void Sent(const ProcessStep& step, ConnId conn, const v1::ZkSegment& segment);
  void Greeted(const ProcessStep& step, Conversation& conversation) const;
  void CheckWord(const ProcessStep& step, const std::string& word, const std::string& answer) const;
  void Closed(const ProcessStep& step, Key key);
  // The connection is gone. `own`: the replica has closed it.
  void Down(const ProcessStep& step, ConnId conn, bool own);
  Conversation* Find(Key key);

  zk::Options options_;
  std::map<Key, Conversation> conversations_;
  std::map<ConnId, uint64_t> in_transit_;  // It has the links that keep a window.
  int64_t owed_ = 0;                       // The relay has not passed on so many reported bytes and closes.
  Time leader_heard_at_ = INT64_MIN;
  std::pair<LogIndex, replica::Role> before_ = {};  // This is the state after the previous step.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_CHECKS_ZOOKEEPER_PORT_CHECKER_H_
