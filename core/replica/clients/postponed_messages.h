// PostponedMessages: the latest message of each client that looks for the master while this replica does not know it. The reply
// waits until there is a master, so a client neither polls during an election nor is sent to a master that has just died [D-69].
#ifndef BRAMAH_CORE_REPLICA_CLIENTS_POSTPONED_MESSAGES_H_
#define BRAMAH_CORE_REPLICA_CLIENTS_POSTPONED_MESSAGES_H_

#include <type_traits>
#include <utility>
#include <variant>

#include "absl/container/btree_map.h"
#include "core/base/check.h"
#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/wire/kinds.h"

namespace bramah::replica {

class PostponedMessages {
 public:
  // False if it is no question for the master. Of a Request only enough is kept to refuse it, and only if its client asks nothing
  // else: the client sends it again when it knows the master.
  bool Keep(Time now, ConnId conn, const Message& message) {
    const auto keep = [&](const auto& question) {
      if (questions_.empty()) since_ = now;
      questions_[conn] = question;
      return true;
    };
    if (const auto* keepalive = message.As<v1::KeepAlive>()) return keep(*keepalive);
    if (const auto* create = message.As<v1::CreateSession>()) return keep(*create);
    const auto* const request = message.As<v1::Request>();
    if (request == nullptr || questions_.contains(conn)) return request != nullptr;
    v1::Request header;
    header.set_id(request->id());
    header.mutable_command()->set_session(request->command().session());
    return keep(header);
  }
  void Forget(ConnId conn) { questions_.erase(conn); }

  bool empty() const { return questions_.empty(); }
  // When the first of them came. REQUIRES: !empty().
  Time since() const {
    BRAMAH_CHECK(!empty());
    return since_;
  }
  // Calls `answer(ConnId, const Message&)` for each, and forgets them.
  template <class Answer>
  void AnswerAll(Answer&& answer) {
    for (const auto& [conn, question] : std::exchange(questions_, {})) {
      const ConnId from = conn;
      std::visit([&](const auto& body) { answer(from, Message{KindOf<std::decay_t<decltype(body)>>::kKind, &body}); }, question);
    }
  }

 private:
  absl::btree_map<ConnId, std::variant<v1::KeepAlive, v1::CreateSession, v1::Request>> questions_;
  Time since_ = 0;
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_CLIENTS_POSTPONED_MESSAGES_H_
