#include "home.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "ring.h"

namespace gikv {
namespace {

constexpr int kMovingAtOnce = 16;

Message MessageOf(Message::Kind kind, const Record& record) {
  Message message;
  message.set_kind(kind);
  *message.add_records() = record;
  return message;
}

Record RecordOf(const std::string& key) {
  Record record;
  record.set_key(key);
  return record;
}

}  // namespace

void Home::Begin(const Ring& ring, std::function<bool()> holds) {
  End();
  holds_ = std::move(holds);
  ring_ = ring;
  placement_ = Placement(ring);
  keys_ = records_.Keys();
  MoveKeys();
}

void Home::End() {
  ++turn_;
  holds_ = nullptr;
  Forget({questions_.begin(), questions_.end()});
  settled_.clear();
  wishes_.clear();
  searches_.clear();
  keys_.clear();
  next_key_ = 0;
  moving_ = 0;
}

// A search may be waiting for workers that have left, and will never answer.
void Home::Update(const Ring& ring) {
  if (ring.number() != ring_.number()) return;
  ring_ = ring;
  std::vector<std::string> keys;
  for (const auto& [key, search] : searches_) keys.push_back(key);
  for (const std::string& key : keys) Conclude(key);
}

bool Home::GoesOn() {
  if (!ended() && !holds_()) End();
  return !ended();
}

std::function<void()> Home::InThisTurn(std::function<void()> work) const {
  return [this, turn = turn_, work = std::move(work)] {
    if (turn == turn_) work();
  };
}

uint64_t Home::AskWorker(int worker, Message question, Process::Answered answered) {
  const auto primary = [this, worker] { return map_.PrimaryOf(worker); };
  const auto once = [this, answered = std::move(answered)](const Message& answer) {
    questions_.erase(answer.id());
    answered(answer);
  };
  return *questions_.insert(process_.Ask(std::move(question), primary, once)).first;
}

void Home::Forget(const std::vector<uint64_t>& questions) {
  for (const uint64_t question : questions) {
    questions_.erase(question);
    process_.Forget(question);
  }
}

// ---------------------------------------------------------------------------------------------------------------- users

void Home::Ask(Message::Kind kind, const Record& record, const std::string& asker, std::function<void(const Record&)> told) {
  if (!GoesOn() || placement_.Home(record.key()) != worker_) return;  // others know better, and will be asked
  if (kind == Message::PUT && record.version().ring() == 0) {
    Record next = record;
    next.mutable_version()->set_ring(ring_.number());
    next.mutable_version()->set_view(replicator_.view().number());
    next.mutable_version()->set_count(++versions_);
    return told(next);
  }
  std::deque<Wish>& wishes = wishes_[record.key()];
  const auto same = [&](const Wish& wish) { return !asker.empty() && wish.asker == asker; };
  if (std::any_of(wishes.begin(), wishes.end(), same)) return;
  wishes.push_back({kind, record, asker, std::move(told)});
  if (wishes.size() == 1) Next(record.key());
}

// Who writes an older version than there is was overtaken: his came and went.
void Home::Next(const std::string& key) {
  const auto wishes = wishes_.find(key);
  if (wishes->second.empty()) return static_cast<void>(wishes_.erase(wishes));
  if (!settled_.contains(key)) return Find(key);
  const Wish& wish = wishes->second.front();
  const bool writes = wish.kind == Message::PUT && records_.Find(key).version() < wish.record.version();
  writes ? Write(wish.record, [this, key] { Done(key); }) : Done(key);
}

void Home::Done(const std::string& key) {
  std::deque<Wish>& wishes = wishes_[key];
  const Wish wish = std::move(wishes.front());
  wishes.pop_front();
  if (!GoesOn()) return;
  wish.told(records_.Find(key));
  if (!ended()) Next(key);  // who was told may have asked again, and found the lock gone
}

// ---------------------------------------------------------------------------------------------------------------- other workers

void Home::Find(const std::string& key) {
  Search& search = searches_[key] = {.heard = {worker_}, .newest = records_.Find(key), .questions = {}};
  if (KnowEverything(ring_, search.heard)) return Conclude(key);
  for (const int other : SourcesOf(ring_)) {
    if (other == worker_) continue;
    const auto fetched = [this, key, other](const Message& answer) { Fetched(key, other, answer); };
    search.questions.push_back(AskWorker(other, MessageOf(Message::FETCH, RecordOf(key)), fetched));
  }
}

void Home::Fetched(const std::string& key, int worker, const Message& answer) {
  Search& search = searches_.at(key);
  search.heard.insert(worker);
  for (const Record& record : answer.records()) {
    if (record.key() == key && search.newest.version() < record.version()) search.newest = record;
  }
  Conclude(key);
}

void Home::Conclude(const std::string& key) {
  const auto found = searches_.find(key);
  if (found == searches_.end() || !KnowEverything(ring_, found->second.heard)) return;
  const Search search = std::move(found->second);
  searches_.erase(found);
  Forget(search.questions);
  Found(search.newest);
}

void Home::Found(const Record& newest) {
  const auto settled = [this, key = newest.key()] {
    settled_.insert(key);
    Next(key);
  };
  newest.version().ring() == 0 ? settled() : Write(newest, settled);
}

void Home::Write(const Record& record, const std::function<void()>& done) {
  const auto missing = std::make_shared<int>(2);
  const auto written = InThisTurn([missing, done] {
    if (--*missing == 0) done();
  });
  replicator_.Keep({record}, written);
  const int second = placement_.Second(record.key());
  if (second == 0) return written();
  Message store = MessageOf(Message::STORE, record);
  store.set_ring(ring_.number());
  AskWorker(second, store, [written](const Message&) { written(); });
}

void Home::Store(const Message& question) {
  if (!GoesOn() || question.ring() != ring_.number()) return;
  const std::vector<Record> records(question.records().begin(), question.records().end());
  replicator_.Keep(records, InThisTurn([this, question] {
    if (GoesOn()) process_.Answer(question);
  }));
}

// ---------------------------------------------------------------------------------------------------------------- moving

// Whoever reads a key moves it; the others follow, a few at a time. What is at its two workers then is needed nowhere else.
void Home::MoveKeys() {
  if (std::exchange(in_move_, true)) return;
  while (moving_ < kMovingAtOnce && next_key_ < keys_.size()) {
    const std::string key = keys_[next_key_++];
    ++moving_;
    const auto moved = InThisTurn([this, key] {
      if (placement_.Home(key) != worker_ && placement_.Second(key) != worker_) records_.Drop(key);
      --moving_;
      MoveKeys();
    });
    const int home = placement_.Home(key);
    if (home == worker_) {
      Ask(Message::GET, RecordOf(key), "", [moved](const Record&) { moved(); });
    } else {
      AskWorker(home, MessageOf(Message::GET, RecordOf(key)), [moved](const Message&) { moved(); });
    }
  }
  in_move_ = false;
}

}  // namespace gikv
