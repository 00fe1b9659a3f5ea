// Process: what all roles have in common: a session with the cell, a name, and questions that are repeated until they are
// answered.
#ifndef GIKV_PROCESS_H_
#define GIKV_PROCESS_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "bramah/process.h"
#include "bramah/session_keeper.h"
#include "gikv.pb.h"
#include "launcher.h"

namespace gikv {

inline const std::string kRoot = "/ls/local/GIKV";

class Process : public bramah::SimulatedProcess {
 public:
  explicit Process(bramah::SimulatedHost& host, Launcher launcher = {}) : host_(host), launcher_(std::move(launcher)) {}
  Process(const Process&) = delete;

  void Start();
  void Heard(int from, const std::string& bytes) override;

  // "address#number". The address is its host's number. The other number comes from the cell: who starts again at the same
  // address is somebody else, and knows nothing. Empty before the first session.
  const std::string& name() const { return name_; }
  // What it writes into its files in the cell: "address#number pid".
  std::string Card() const;
  // Whether there is a session now. REQUIRES for the next one: there is.
  bool connected() const { return !name_.empty() && session_ != nullptr && session_->state() != bramah::SessionState::kEnded; }
  bramah::Session& session() { return *session_; }
  // For what goes on in every session. Its callbacks run on this process's thread.
  bramah::SessionKeeper& keeper() { return *keeper_; }
  bramah::SimulatedHost& host() { return host_; }
  const Launcher& launcher() const { return launcher_; }

  using Answered = std::function<void(const Message&)>;
  // Asks whom `to` names, from time to time, until there is an answer; `to` may be empty while nobody is known. Returns the
  // question's id.
  uint64_t Ask(Message question, std::function<std::string()> to, Answered answered);
  void Forget(uint64_t question) { questions_.erase(question); }
  void Answer(const Message& question, Message answer = {});
  void Send(const Message& message);

  void After(absl::Duration wait, std::function<void()> work);
  // In a second, unless the session has been replaced by then.
  void Later(std::function<void()> work);
  // What comes of a call is heard, unless the session has been replaced meanwhile.
  template <class T, class Work>
  void Then(bramah::Pending<T> pending, Work work) {
    pending.Then([this, alive = std::weak_ptr<char>(alive_), of = sessions_, work = std::move(work)](auto&& result) {
      if (!alive.expired() && of == sessions_) work(std::forward<decltype(result)>(result));
    });
  }

 protected:
  // Ends the session, and with it what this process has in the cell, and opens another one.
  void Renew();
  // Once, when it has its name.
  virtual void Named() {}
  // There is a new session: what came of the former one is lost, and its answers are not heard any more.
  virtual void Opened() {}
  using SimulatedProcess::Asked;
  virtual void Asked(const Message& question) = 0;
  // Five times a second.
  virtual void Look() {}

 private:
  struct Question {
    Message message;
    std::function<std::string()> to;
    Answered answered;
    absl::Duration next;
  };

  void TakeName();
  void Tick();
  void Repeat(Question& question);

  bramah::SimulatedHost& host_;
  Launcher launcher_;
  std::string name_;
  std::optional<bramah::SessionKeeper> keeper_;
  std::optional<bramah::Subscription> sessions_followed_;
  std::shared_ptr<bramah::Session> session_;
  uint64_t sessions_ = 0;  // how many there were
  std::map<uint64_t, Question> questions_;
  uint64_t next_question_ = 1;
  std::shared_ptr<char> alive_ = std::make_shared<char>();  // for whoever may call back later
};

}  // namespace gikv

#endif  // GIKV_PROCESS_H_
