// Entries of a cell, one after the other.
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "core/cell/cell.h"
#include "core/cell/invariants.h"
#include "core/wire/protobuf_log.h"
#include "tools/fuzz/input.h"
#include "tools/fuzz/targets.h"

namespace bramah::fuzz {
namespace {

constexpr uint32_t kIncarnation = 1;

class Entries {
 public:
  Entries() : cell_(&limits_, kIncarnation) {}

  void Pass(Duration time) { time_ += time; }
  void Apply(v1::Command command, bool as_it_is) {
    if (!as_it_is) Complete(command);
    v1::Command reserve;
    reserve.set_kind(v1::RESERVE);
    if (command.kind() == v1::BATCH) {
      for (uint32_t left = cell::PositionsOf(command); left > 1; --left) ApplyOne(reserve);
    }
    Touches touches;
    cell_.TouchedBy(command, time_, touches);
    SetCovers(touches, command);
    ApplyOne(command);
    const v1::Outcome& outcome = applied_.outcome;
    if (command.kind() == v1::CREATE_SESSION && outcome.session() != 0) sessions_.push_back(outcome.session());
    if (outcome.check_digits() != 0) digits_[{command.session(), command.handle()}] = outcome.check_digits();
  }
  void Check() const {
    BRAMAH_CHECK(cell_.digest() == cell_.DigestSlow());
    BRAMAH_CHECK(!cell::CheckInvariants(cell_.View()).has_value());
    std::string saved;
    cell_.Save(&saved);
    cell::Cell loaded(&limits_, 0);
    BRAMAH_CHECK(loaded.Load(saved) && loaded.digest() == cell_.digest());
  }

 private:
  void ApplyOne(const v1::Command& command) { cell_.Apply(LogIndex(++index_), time_, command, applied_, probes_); }
  // Small numbers stand for sessions that were made, and handles have their check digits.
  void Complete(v1::Command& command) {
    if (command.session() < sessions_.size()) command.set_session(sessions_[command.session()]);
    const auto digits = digits_.find({command.session(), command.handle()});
    if (command.check_digits() == 0 && digits != digits_.end()) command.set_check_digits(digits->second);
    for (auto* parts : {command.mutable_guards(), command.mutable_parts(), command.mutable_otherwise()}) {
      for (v1::Command& part : *parts) Complete(part);
    }
  }

  const cell::Limits limits_;
  cell::Cell cell_;
  cell::Applied applied_;
  Probes probes_;
  uint64_t index_ = 0;
  Time time_ = 0;
  std::vector<uint64_t> sessions_;
  std::map<std::pair<uint64_t, uint64_t>, uint64_t> digits_;
};

}  // namespace

void FuzzCommands(std::string_view bytes) {
  const ProtobufLogSilencer quiet;
  Input in(bytes);
  Entries entries;
  while (!in.done()) {
    const uint8_t how = in.Byte();
    const std::string_view encoded = in.Bytes();
    v1::Command command;
    if (!command.ParseFromArray(encoded.data(), static_cast<int>(encoded.size()))) continue;
    entries.Pass(how / 2 % 64 * kSecond);
    entries.Apply(std::move(command), (how & 1) != 0);
  }
  entries.Check();
}

}  // namespace bramah::fuzz
