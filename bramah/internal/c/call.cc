// The functions of bramah/c.h for calls and queues.
#include "bramah/internal/c/call.h"

#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <deque>
#include <new>

#include "bramah/internal/client/outcome_status.h"

namespace bramah::c {

// The tags of the calls that have ended, for the event loop of a C program. The queue's descriptor is readable exactly while the
// queue has a tag. A TagQueue is thread-safe.
class TagQueue {
 public:
  TagQueue() = default;
  TagQueue(const TagQueue&) = delete;
  ~TagQueue() {
    if (fd_ >= 0) close(fd_);
  }

  // Returns -1 in the child of a fork, or if no descriptor could be opened. The process id tells the child, because ProcessNumber
  // counts forks only from the first session on, and a queue may be older.
  int fd() const { return process_ == getpid() ? fd_ : -1; }

  void Push(uint64_t tag) {
    const std::lock_guard lock(mutex_);
    tags_.push_back(tag);
    if (tags_.size() == 1) eventfd_write(fd_, 1);
  }

  // Removes and returns the oldest tag, or returns 0 if there is none.
  uint64_t Pop() {
    const std::lock_guard lock(mutex_);
    if (tags_.empty()) return 0;
    const uint64_t tag = tags_.front();
    tags_.pop_front();
    if (tags_.empty()) {
      eventfd_t count = 0;
      eventfd_read(fd_, &count);  // Reading resets the counter, so that the descriptor is no longer readable.
    }
    return tag;
  }

 private:
  const pid_t process_ = getpid();
  std::mutex mutex_;
  std::deque<uint64_t> tags_;
  const int fd_ = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
};

void Call::Finish(std::shared_ptr<const Outcome> outcome) {
  std::unique_lock lock(mutex_);
  if (ended_) return;
  outcome_ = std::move(outcome);
  ended_ = true;
  if (queue_ != nullptr) {
    const std::shared_ptr<TagQueue> queue = std::exchange(queue_, nullptr);
    queue->Push(tag_);
  }
  lock.unlock();
  finished_.notify_all();
}

void Call::Wait(std::chrono::nanoseconds limit) {
  std::unique_lock lock(mutex_);
  for (; limit.count() > 0 && !ended_ && !inherited(); limit -= kProcessCheckPeriod) {
    finished_.wait_for(lock, std::min<std::chrono::nanoseconds>(limit, kProcessCheckPeriod), [this] { return ended_.load(); });
  }
}

void Call::Notify(std::shared_ptr<TagQueue> queue, uint64_t tag) {
  const std::lock_guard lock(mutex_);
  if (ended_ && queue != nullptr) return queue->Push(tag);
  queue_ = std::move(queue);
  tag_ = tag;
}

bramah_call* Ended(Outcome outcome) {
  auto made = std::make_unique<bramah_call>();
  made->call->Finish(std::move(outcome));
  return made.release();
}

bool LeavesOutcomeUnknown(const Explanation& error) {
  return error.word == "timed_out" || error.word == "unavailable" || error.word == "cancelled" ||
         error.word == "session_expired" || error.word == "no_session";
}

namespace {

// The outcomes of calls that have none of their own. They are allocated when the library is loaded, so that reading a call cannot
// fail, and are never destroyed, so that they outlast all threads.
const Outcome& kPendingOutcome = *new Outcome{.code = BRAMAH_PENDING};
const Outcome& kInheritedOutcome = *new Outcome(OutcomeOf(InheritedByFork()));
const Outcome& kNullOutcome = *new Outcome(OutcomeOf(StatusWith(absl::StatusCode::kInvalidArgument, "null_argument",
                                                                "the call is NULL: it was cleared, or memory was exhausted",
                                                                "pass a call that an operation has returned")));

// Returns what the program reads from `call`, which may be NULL, unfinished or inherited.
const Outcome& OutcomeIn(const bramah_call* call) {
  if (call == nullptr) return kNullOutcome;
  const Outcome* const outcome = call->call->outcome();
  if (outcome != nullptr) return *outcome;
  return call->call->inherited() ? kInheritedOutcome : kPendingOutcome;
}

// Returns null if the call's result has no such row or field.
const Value* FindValue(const bramah_call* call, size_t row, int field) {
  const std::vector<Row>& rows = OutcomeIn(call).rows;
  if (row >= rows.size()) return nullptr;
  const auto found =
      std::ranges::find_if(rows[row], [field](const Value& value) { return static_cast<int>(value.field) == field; });
  return found == rows[row].end() ? nullptr : &*found;
}

// Returns the object that the call owns, or null if it owns none of this type.
template <class Object>
Object* ObjectIn(const bramah_call* call) {
  const auto* const object = std::get_if<std::shared_ptr<Object>>(&OutcomeIn(call).object);
  return object == nullptr ? nullptr : object->get();
}

}  // namespace
}  // namespace bramah::c

// What the C program owns. The calls that will notify the queue share its tags, so the program may free it before they end.
struct bramah_queue {
  const std::shared_ptr<bramah::c::TagQueue> tags = std::make_shared<bramah::c::TagQueue>();
};

namespace bramah::c {
extern "C" {

int bramah_call_wait(bramah_call* call, int64_t nanoseconds) {
  if (nanoseconds > 0 && OutcomeIn(call).code == BRAMAH_PENDING) call->call->Wait(std::chrono::nanoseconds(nanoseconds));
  return OutcomeIn(call).code;
}

// The child of a fork does not free an inherited call, because the parent still uses the descriptors.
void bramah_call_free(bramah_call* call) {
  if (call == nullptr || call->call->inherited()) return;
  if (call->call->outcome() == nullptr) {
    call->call->Notify(nullptr, 0);
    if (call->cancel != nullptr) call->cancel();
  }
  delete call;
}

void bramah_call_clear(bramah_call** call) {
  if (call != nullptr) bramah_call_free(std::exchange(*call, nullptr));
}

const char* bramah_call_word(const bramah_call* call) { return OutcomeIn(call).error.word.c_str(); }
const char* bramah_call_cause(const bramah_call* call) { return OutcomeIn(call).error.cause.c_str(); }
const char* bramah_call_remedy(const bramah_call* call) { return OutcomeIn(call).error.remedy.c_str(); }
int bramah_call_outcome_unknown(const bramah_call* call) { return OutcomeIn(call).unknown ? 1 : 0; }
uint64_t bramah_call_version(const bramah_call* call) { return OutcomeIn(call).version; }
size_t bramah_call_rows(const bramah_call* call) { return OutcomeIn(call).rows.size(); }

uint64_t bramah_call_number(const bramah_call* call, size_t row, int field) {
  const Value* const value = FindValue(call, row, field);
  return value == nullptr ? 0 : value->number;
}

const char* bramah_call_bytes(const bramah_call* call, size_t row, int field, size_t* length) {
  const Value* const value = FindValue(call, row, field);
  if (length != nullptr) *length = value == nullptr ? 0 : value->bytes.size();
  return value == nullptr ? "" : value->bytes.c_str();
}

void bramah_call_numbers(const bramah_call* call, int field, uint64_t* numbers) {
  if (numbers == nullptr) return;
  for (size_t row = 0; row < bramah_call_rows(call); ++row) numbers[row] = bramah_call_number(call, row, field);
}

size_t bramah_call_texts(const bramah_call* call, int field, char* texts, size_t room) {
  std::string joined;
  for (size_t row = 0; row < bramah_call_rows(call); ++row) joined.append(bramah_call_bytes(call, row, field, nullptr)) += '\0';
  if (texts != nullptr && joined.size() <= room) joined.copy(texts, joined.size());
  return joined.size();
}

bramah_session* bramah_call_session(const bramah_call* call) { return ObjectIn<bramah_session>(call); }
bramah_lock* bramah_call_lock(const bramah_call* call) { return ObjectIn<bramah_lock>(call); }
bramah_member* bramah_call_member(const bramah_call* call) { return ObjectIn<bramah_member>(call); }
bramah_watch* bramah_call_watch(const bramah_call* call) { return ObjectIn<bramah_watch>(call); }
bramah_keeper* bramah_call_keeper(const bramah_call* call) { return ObjectIn<bramah_keeper>(call); }

bramah_queue* bramah_queue_new() try {
  auto queue = std::make_unique<bramah_queue>();
  return queue->tags->fd() < 0 ? nullptr : queue.release();
} catch (const std::bad_alloc&) {
  return nullptr;
}

int bramah_queue_fd(const bramah_queue* queue) { return queue == nullptr ? -1 : queue->tags->fd(); }

void bramah_queue_free(bramah_queue* queue) {
  if (bramah_queue_fd(queue) >= 0) delete queue;
}

uint64_t bramah_queue_next(bramah_queue* queue) { return bramah_queue_fd(queue) < 0 ? 0 : queue->tags->Pop(); }

int bramah_call_notify(bramah_call* call, bramah_queue* queue, uint64_t tag) try {
  if (tag == 0 || bramah_queue_fd(queue) < 0) return BRAMAH_INVALID_ARGUMENT;
  if (OutcomeIn(call).code == BRAMAH_PENDING) {
    call->call->Notify(queue->tags, tag);
  } else {
    queue->tags->Push(tag);
  }
  return BRAMAH_OK;
} catch (const std::bad_alloc&) {
  return BRAMAH_RESOURCE_EXHAUSTED;
}

}  // extern "C"
}  // namespace bramah::c
