#include "sim/check/model/model_checker.h"

#include <iterator>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/api/path.h"
#include "core/cell/model/naive_model.h"
#include "sim/base/short_text.h"

namespace bramah::sim {

// Applies each entry to the model and to a copy of the cell, and compares the two. The copy is often saved and loaded again, so
// that state which a snapshot loses shows as a difference.
class ModelChecker::Comparison {
 public:
  // `cell` is the state after the entry `first_epoch`.
  Comparison(const cell::Limits* limits, const cell::Cell& cell, const v1::Command& first_epoch)
      : limits_(limits), model_(*limits, cell), copy_(cell) {
    model_.Apply(cell.last().value(), cell.time(), first_epoch);
  }

  // Returns whether the copy is in the same state as `cell`.
  bool Follows(const cell::Cell& cell) const { return copy_.digest() == cell.digest(); }

  // Applies the entry that has led to `cell`. Returns the first difference, or an empty string.
  std::string Apply(LogIndex index, const v1::Command& command, const cell::Cell& cell) {
    if (index.value() % kEntriesPerReload == 0) {
      const bool loaded = ReloadCopy();
      if (!loaded) return "the snapshot of the state before cannot be loaded";
    }
    cell::Applied got;
    Probes unused;
    copy_.Apply(index, cell.time(), command, got, unused);
    if (!Follows(cell)) return "a cell that was loaded from a snapshot is in another state";
    const cell::Applied expected = model_.Apply(cell.last().value(), cell.time(), command, CircumstancesOf(got));
    const bool is_modelled = command.kind() != v1::ZOOKEEPER && command.kind() != v1::CLOSE_SESSION;
    if (!is_modelled) return "";

    CompareResults(command, got, expected);
    if (const session::Session* const session = copy_.FindSession(SessionId(command.session()))) {
      if (got.effect && !got.duplicate) CompareStored(*session, expected.outcome);
      CompareReads(command, index);
    }
    return difference_;
  }

 private:
  static constexpr uint64_t kEntriesPerReload = 8;

  // Replaces the copy by one that is loaded from its snapshot. Returns false if the snapshot cannot be loaded.
  bool ReloadCopy() {
    std::string saved;
    copy_.Save(&saved);
    copy_ = cell::Cell(limits_, 0);
    const bool loaded = copy_.Load(saved);
    if (loaded) Require(copy_.View().delays == model_.Delays(), "the lock-delays of the state before differ");
    return loaded;
  }

  // Returns what the model has to be told, because it models neither caches nor znodes. cache.premise and the checkers of
  // liveness judge which entries must wait for caches.
  cell::NaiveModel::Circumstances CircumstancesOf(const cell::Applied& got) const {
    const zk::Store* const znodes = copy_.zookeeper();
    return {.uncovered = got.outcome.code() == v1::RECHECK,
            .zookeeper_sessions = znodes == nullptr ? 0 : znodes->sessions().size(),
            .zookeeper_bytes = znodes == nullptr ? 0 : znodes->tree().bytes(),
            .checks_covers = true};
  }

  // Records `difference` unless the condition holds or an earlier difference is recorded.
  void Require(bool holds, const char* difference) {
    if (!holds && difference_.empty()) difference_ = difference;
  }

  // Like Require, for two outcomes that must be equal. `what` names them in the message.
  void Compare(const std::string& what, const v1::Outcome& got, const v1::Outcome& expected) {
    if (!difference_.empty() || got.SerializeAsString() == expected.SerializeAsString()) return;
    difference_ = absl::StrCat(what, " is {", ShortText(got), "} instead of {", ShortText(expected), "}");
  }

  // Compares what the entry has returned, and the locks and the number of nodes that it has left.
  void CompareResults(const v1::Command& command, const cell::Applied& got, const cell::Applied& expected) {
    Compare("the response", got.outcome, expected.outcome);
    Require(got.effect == expected.effect && got.duplicate == expected.duplicate, "its effect differs");
    Require(cell::ToldBy(command, got) == cell::ToldBy(command, expected), "the events differ");
    Require(cell::DecidedBy(got) == cell::DecidedBy(expected), "the grants differ");
    Require(copy_.HeldLocks() == model_.HeldLocks(), "the locks differ");
    // The cell does not count the root.
    Require(copy_.node_count() + 1 == model_.Paths().size(), "the nodes differ");
  }

  // Compares the result that the session keeps for a retransmission of the command.
  void CompareStored(const session::Session& session, const v1::Outcome& expected) {
    v1::Outcome stored;
    stored.set_seq(expected.seq());
    if (const session::Result* const result = session.results.Find(RequestSeq(expected.seq()))) ToOutcome(*result, stored);
    Compare("the stored result", stored, expected);
  }

  // Sets the kind of `read`, and compares the answers of the copy and the model. Returns the copy's answer.
  v1::Outcome CompareRead(v1::CommandKind kind, v1::Command& read) {
    read.set_kind(kind);
    v1::Outcome got;
    if (kind == v1::GET_LOCKS) {
      copy_.ListLocks(read, copy_.time(), got);
    } else {
      copy_.Read(read, got);
    }
    Compare(v1::CommandKind_Name(kind), got, model_.Read(read));
    return got;
  }

  // Compares reads of the path or the handle that the command names. A checker draws no random numbers, so the options of the
  // reads vary with the entry's index.
  void CompareReads(const v1::Command& command, LogIndex index) {
    constexpr uint64_t kPageBytes[] = {0, 40, 80};
    v1::Command read;
    read.set_session(command.session());
    read.set_with_stat(index.value() % 2 == 0);
    read.set_page_bytes(kPageBytes[index.value() % std::size(kPageBytes)]);
    if (IsCellPath(command.path()) && command.path() != "/") {
      CompareReadsByPath(command.path(), index, read);
    } else {
      CompareReadsByHandle(command, index, read);
    }
  }

  // Reads the node, its locks and its parent directory, with the options in `read`.
  void CompareReadsByPath(const std::string& path, LogIndex index, v1::Command& read) {
    read.set_path(path);
    CompareRead(v1::GET_CONTENTS_AT, read);
    CompareRead(v1::GET_LOCKS, read);
    read.set_path(std::string(ParentPath(path)));
    const bool lists_after_node = index.value() % 5 == 0;
    if (lists_after_node) read.set_after(std::string(BaseName(path)));
    CompareRead(v1::READ_DIR_AT, read);
  }

  // Reads the handle's stat and sequencer, with the options in `read`. Then checks the latest sequencer of any handle.
  void CompareReadsByHandle(const v1::Command& command, LogIndex index, v1::Command& read) {
    read.set_handle(command.handle());
    read.set_check_digits(command.check_digits());
    read.set_sequencer(command.sequencer());
    CompareRead(v1::GET_STAT, read);
    const v1::Outcome given = CompareRead(v1::GET_SEQUENCER, read);
    if (given.code() == v1::OK) {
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
  std::string sequencer_;   // The latest sequencer that a read has returned.
  std::string difference_;  // The first difference that was found. Empty if there is none.
};

ModelChecker::ModelChecker(const cell::Limits* limits, Reporter* reporter) : limits_(limits), reporter_(reporter) {}
ModelChecker::~ModelChecker() = default;

void ModelChecker::BeforeEntry(const cell::Cell& cell) {
  if (comparison_ != nullptr && !comparison_->Follows(cell)) comparison_ = nullptr;
}

void ModelChecker::AfterEntry(const AppliedEntry& entry, const cell::Cell& cell) {
  const bool begins_epoch = entry.command.kind() == v1::NEW_EPOCH && entry.event.effect;
  // The model can take over the nodes of a cell, but not its sessions.
  if (begins_epoch && cell.session_count() == 0) {
    comparison_ = std::make_unique<Comparison>(limits_, cell, entry.command);
    return;
  }
  if (comparison_ == nullptr) return reporter_->NotJudged("state.model", "the model has missed an entry, as in a fork");
  if (entry.event.code == v1::RECHECK) {
    reporter_->NotJudged("state.model", "the model does not decide which entries are repeated");
  } else {
    reporter_->Judged("state.model");
  }
  const std::string difference = comparison_->Apply(entry.event.index, entry.command, cell);
  if (difference.empty()) return;
  comparison_ = nullptr;
  reporter_->Report("state.model", entry.at,
                    absl::StrCat("at index ", entry.event.index.value(), ", ", v1::CommandKind_Name(entry.command.kind()),
                                 " disagrees with the model: ", difference));
}

}  // namespace bramah::sim
