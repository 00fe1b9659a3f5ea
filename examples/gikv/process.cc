#include "process.h"

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "bramah/recipes.h"

namespace gikv {
namespace {

constexpr absl::Duration kTick = absl::Milliseconds(200);

}  // namespace

void Process::Start() {
  absl::StatusOr<bramah::SessionKeeper> keeper = bramah::SessionKeeper::Start({.cache = true, .lease = launcher_.lease});
  if (!keeper.ok()) return After(absl::Seconds(1), [this] { Start(); });
  keeper_ = *std::move(keeper);
  sessions_followed_ = keeper_->FollowSession([this](const std::shared_ptr<bramah::Session>& session) {
    session_ = session;
    ++sessions_;
    name_.empty() ? TakeName() : Opened();
  });
  Tick();
}

void Process::Renew() {
  session_ = nullptr;
  ++sessions_;
  keeper_->Renew();
}

// The first process of all finds no directories. Who finds the second one finds the first too.
void Process::TakeName() {
  Then(session_->AddAsync(kRoot + "/Count/Processes", 1), [this](const absl::StatusOr<int64_t>& number) {
    if (number.ok()) {
      name_ = absl::StrCat(host_.number(), "#", *number);
      Named();
      return Opened();
    }
    if (!absl::IsNotFound(number.status())) return Later([this] { TakeName(); });
    Then(bramah::MakeDirectoriesAsync(*session_, kRoot + "/Worker"), [this](const absl::Status& made) {
      if (!made.ok()) return Later([this] { TakeName(); });
      Then(bramah::MakeDirectoriesAsync(*session_, kRoot + "/Count"), [this](const absl::Status&) { TakeName(); });
    });
  });
}

std::string Process::Card() const { return absl::StrCat(name_, " ", launcher_.pid); }

void Process::Tick() {
  if (connected()) Look();
  for (auto& [id, question] : questions_) {
    if (question.next <= host_.Now()) Repeat(question);
  }
  After(kTick, [this] { Tick(); });
}

void Process::Repeat(Question& question) {
  question.next = host_.Now() + kTick;
  question.message.set_from(name_);
  question.message.set_to(question.to());
  if (!name_.empty() && !question.message.to().empty()) Send(question.message);
}

uint64_t Process::Ask(Message question, std::function<std::string()> to, Answered answered) {
  const uint64_t id = next_question_++;
  question.set_id(id);
  Repeat(questions_[id] = {std::move(question), std::move(to), std::move(answered), {}});
  return id;
}

void Process::Answer(const Message& question, Message answer) {
  answer.set_kind(Message::ANSWER);
  answer.set_id(question.id());
  answer.set_from(name_);
  answer.set_to(question.from());
  Send(answer);
}

void Process::Send(const Message& message) {
  const std::string address = message.to().substr(0, message.to().find('#'));
  int number = 0;
  if (absl::SimpleAtoi(address, &number)) host_.Send(number, message.SerializeAsString());
}

void Process::Heard(int /*from*/, const std::string& bytes) {
  Message message;
  if (!message.ParseFromString(bytes) || message.to() != name_ || name_.empty()) return;
  if (message.kind() != Message::ANSWER) return Asked(message);
  const auto question = questions_.find(message.id());
  if (question == questions_.end()) return;
  const Answered answered = std::move(question->second.answered);
  questions_.erase(question);
  answered(message);
}

void Process::After(absl::Duration wait, std::function<void()> work) {
  host_.After(wait, [alive = std::weak_ptr<char>(alive_), work = std::move(work)] {
    if (!alive.expired()) work();
  });
}

void Process::Later(std::function<void()> work) {
  After(absl::Seconds(1), [this, of = sessions_, work = std::move(work)] {
    if (of == sessions_) work();
  });
}

}  // namespace gikv
