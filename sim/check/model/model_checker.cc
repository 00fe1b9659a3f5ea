#include "sim/check/model/model_checker.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/api/path.h"
#include "core/cell/model/naive_model.h"
#include "sim/base/short_text.h"

namespace bramah::sim {

// The model, and a copy of the cell that often goes through a snapshot.
class ModelChecker::Comparison {
 public:
  Comparison(const cell::Limits* limits, const cell::Cell& cell, const v1::Command& first_epoch)
      : limits_(limits), model_(*limits, cell), copy_(cell) {
    model_.Apply(cell.last().value(), cell.time(), first_epoch);
  }

  bool Follows(const cell::Cell& cell) const { return copy_.digest() == cell.digest(); }

  // Applies the entry that has led to `cell`. Returns the first difference, or an empty text.
  std::string Apply(LogIndex index, const v1::Command& command, const cell::Cell& cell) {
    if (index.value() % kReloadEvery == 0 && !Reload()) return "the snapshot of the state before cannot be loaded";
    cell::Applied got;
    Probes unused;
    copy_.Apply(index, cell.time(), command, got, unused);
    if (!Follows(cell)) return "a cell that was loaded from a snapshot is in another state";
    const cell::Applied expected = model_.Apply(cell.last().value(), cell.time(), command, CircumstancesOf(got));
    if (command.kind() == v1::ZOOKEEPER || command.kind() == v1::CLOSE_SESSION) return "";  // Neither changes what is modelled.
    Compare("the response", got.outcome, expected.outcome);
    Require(got.effect == expected.effect && got.duplicate == expected.duplicate, "its effect differs");
    Require(cell::ToldBy(command, got) == cell::ToldBy(command, expected), "the events differ");
    Require(cell::DecidedBy(got) == cell::DecidedBy(expected), "the grants differ");
    Require(copy_.HeldLocks() == model_.HeldLocks(), "the locks differ");
    Require(copy_.node_count() + 1 == model_.Paths().size(), "the nodes differ");
    if (const session::Session* const session = copy_.FindSession(SessionId(command.session()))) {
      if (got.effect && !got.duplicate) CompareStored(*session, expected.outcome);
      CompareReads(command, index);
    }
    return difference_;
  }

 private:
  static constexpr uint64_t kReloadEvery = 8;  // entries

  bool Reload() {
    std::string saved;
    copy_.Save(&saved);
    copy_ = cell::Cell(limits_, 0);
    if (!copy_.Load(saved)) return false;
    Require(copy_.View().delays == model_.Delays(), "the lock-delays of the state before differ");
    return true;
  }

  // cache.premise and the checkers of liveness judge which entries must wait for caches.
  cell::NaiveModel::Circumstances CircumstancesOf(const cell::Applied& got) const {
    const zk::Store* const znodes = copy_.zookeeper();
    return {.uncovered = got.outcome.code() == v1::RECHECK,
            .zookeeper_sessions = znodes == nullptr ? 0 : znodes->sessions().size(),
            .zookeeper_bytes = znodes == nullptr ? 0 : znodes->tree().bytes(),
            .checks_covers = true};
  }

  void Require(bool holds, const char* otherwise) {
    if (!holds && difference_.empty()) difference_ = otherwise;
  }

  void Compare(const std::string& what, const v1::Outcome& got, const v1::Outcome& expected) {
    if (!difference_.empty() || got.SerializeAsString() == expected.SerializeAsString()) return;
    difference_ = absl::StrCat(what, " is {", ShortText(got), "} instead of {", ShortText(expected), "}");
  }

  void CompareStored(const session::Session& session, const v1::Outcome& expected) {
    v1::Outcome stored;
    stored.set_seq(expected.seq());
    if (const session::Result* const result = session.results.Find(RequestSeq(expected.seq()))) ToOutcome(*result, stored);
    Compare("the stored result", stored, expected);
  }

  v1::Outcome CompareRead(v1::CommandKind kind, v1::Command& read) {
    read.set_kind(kind);
    v1::Outcome got;
    kind == v1::GET_LOCKS ? copy_.ListLocks(read, copy_.time(), got) : copy_.Read(read, got);
    Compare(v1::CommandKind_Name(kind), got, model_.Read(read));
    return got;
  }

  // The index varies the options of the reads.
  void CompareReads(const v1::Command& command, LogIndex index) {
    v1::Command read;
    read.set_session(command.session());
    read.set_with_stat(index.value() % 2 == 0);
    read.set_page_bytes(index.value() % 3 * 40);
    if (IsCellPath(command.path()) && command.path() != "/") {
      read.set_path(command.path());
      for (const v1::CommandKind kind : {v1::GET_CONTENTS_AT, v1::GET_LOCKS}) CompareRead(kind, read);
      read.set_path(std::string(ParentPath(command.path())));
      if (index.value() % 5 == 0) read.set_after(std::string(BaseName(command.path())));
      CompareRead(v1::READ_DIR_AT, read);
      return;
    }
    read.set_handle(command.handle());
    read.set_check_digits(command.check_digits());
    read.set_sequencer(command.sequencer());
    CompareRead(v1::GET_STAT, read);
    if (const v1::Outcome given = CompareRead(v1::GET_SEQUENCER, read); given.code() == v1::OK) {
      Require(ParseSequencer(given.sequencer()).has_value(), "a sequencer cannot be parsed");
      sequencer_ = given.sequencer();
    }
    read.set_sequencer(sequencer_);
    read.set_mode(static_cast<v1::LockMode>(index.value() % v1::LockMode_ARRAYSIZE));
    CompareRead(v1::CHECK_SEQUENCER, read);
  }

  const cell::Limits* limits_;
  cell::NaiveModel model_;
  cell::Cell copy_;
  std::string sequencer_;  // It is the latest that a read has given.
  std::string difference_;
};

ModelChecker::ModelChecker(const cell::Limits* limits, Reporter* reporter) : limits_(limits), reporter_(reporter) {}
ModelChecker::~ModelChecker() = default;

void ModelChecker::BeforeEntry(const cell::Cell& cell) {
  if (comparison_ != nullptr && !comparison_->Follows(cell)) comparison_ = nullptr;
}

void ModelChecker::AfterEntry(const AppliedEntry& entry, const cell::Cell& cell) {
  if (entry.command.kind() == v1::NEW_EPOCH && entry.event.effect && cell.session_count() == 0) {
    comparison_ = std::make_unique<Comparison>(limits_, cell, entry.command);
    return;
  }
  if (comparison_ == nullptr) return reporter_->NotJudged("state.model", "the model has missed an entry, as in a fork");
  entry.event.code == v1::RECHECK ? reporter_->NotJudged("state.model", "the model does not decide which entries are repeated")
                                  : reporter_->Judged("state.model");
  const std::string difference = comparison_->Apply(entry.event.index, entry.command, cell);
  if (difference.empty()) return;
  comparison_ = nullptr;
  reporter_->Report("state.model", entry.at,
                    absl::StrCat("at index ", entry.event.index.value(), ", ", v1::CommandKind_Name(entry.command.kind()),
                                 " disagrees with the model: ", difference));
}

}  // namespace bramah::sim
