// The messages, of which the first and third are also the lines of the log:
//
//   promise FENCE              promised FENCE RECORD...
//   accept FENCE RECORD        accepted FENCE NUMBER          where RECORD is: KEY FENCE NUMBER VALUE
#include "store.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

namespace register_store {
namespace {

constexpr absl::Duration kResendEvery = absl::Milliseconds(200);

}  // namespace

Store::Store(bramah::SimulatedHost& host, const bramah::Options& options) : host_(host), wal_(host) {
  Recover();
  absl::StatusOr<bramah::SessionKeeper> keeper = bramah::SessionKeeper::Start(options);
  if (!keeper.ok()) {
    host_.Broken(std::string(keeper.status().message()));
    return;
  }
  const auto on_change = [this](const bramah::Leadership& lock) { SetFence(lock.ok() ? (*lock)->fence() : 0); };
  candidacy_ = keeper_.emplace(*std::move(keeper)).Lead("/ls/local/register-store", absl::StrCat(host_.number()), on_change);
  Resend();
}

std::string Store::TextOf(const std::string& key, const Record& record) {
  return absl::StrCat(key, " ", record.fence, " ", record.number, " ", record.value);
}

void Store::Merge(const Words& words, size_t first) {
  for (size_t i = first; i + 3 < words.size(); i += 4) {
    const Record record{std::stoull(words[i + 1]), std::stoull(words[i + 2]), words[i + 3]};
    Record& known = records_[words[i]];
    if (std::tie(record.fence, record.number) > std::tie(known.fence, known.number)) known = record;
  }
}

void Store::Heard(int from, const std::string& message) {
  const Words words = absl::StrSplit(message, ' ');
  if (words[0] == "promise" || words[0] == "accept") return Follow(from, message, words);
  HearResponse(from, words);
}

std::string Store::Owes() const {
  if (fence_ != 0 && !serves()) return "the leader has not taken over";
  return proposals_.empty() ? "" : "a request for " + proposals_.begin()->second.key + " has no response";
}

std::map<std::string, std::string> Store::State() const {
  const char* const role = fence_ == 0 ? "follower" : "recovering";
  return {{"role", serves() ? "leader" : role}, {"promised", absl::StrCat(promised_)}};
}

// -------------------------------------------------------------------------------------------------------------- as a follower

void Store::Recover() {
  for (const std::string& line : wal_.Recover()) {
    const Words words = absl::StrSplit(line, ' ');
    promised_ = std::max<uint64_t>(promised_, std::stoull(words[1]));
    Merge(words, 2);
  }
  if (promised_ != 0) host_.Mark("recovered");
  std::vector<std::string> compacted = {absl::StrCat("promise ", promised_)};
  for (const auto& [key, record] : records_) compacted.push_back(absl::StrCat("accept ", record.fence, " ", TextOf(key, record)));
  wal_.Rewrite(compacted);
}

void Store::Follow(int leader, const std::string& message, const Words& words) {
  const uint64_t fence = std::stoull(words[1]);
  if (fence < promised_) return host_.Mark("fenced");
  promised_ = fence;
  std::string response;
  if (words[0] == "accept") {
    Merge(words, 2);
    response = absl::StrCat("accepted ", fence, " ", words[4]);
  } else {
    response = absl::StrCat("promised ", fence);
    for (const auto& [key, record] : records_) absl::StrAppend(&response, " ", TextOf(key, record));
  }
  wal_.Append(message, [this, leader, response] { host_.Send(leader, response); });
}

// -------------------------------------------------------------------------------------------------------------- as the leader

void Store::SetFence(uint64_t fence) {
  fence_ = fence;
  promised_by_.clear();
  for (const auto& [number, proposal] : std::exchange(proposals_, {})) {
    proposal.done(absl::UnavailableError("this process has lost its lock; ask another"));
  }
  if (fence_ != 0) SendToOthers(promised_by_, absl::StrCat("promise ", fence_));
}

void Store::Put(const std::string& key, const std::string& value, Done done) {
  if (!serves()) return done(absl::UnavailableError("this process is not the leader; ask another"));
  ++last_number_;
  proposals_[last_number_] = {key, value, std::move(done)};
  records_[key] = {fence_, last_number_, proposals_[last_number_].value};
  SendProposal(last_number_);
}

// A majority must accept the value again: that proves that no successor has taken over, and keeps a value that was read.
void Store::Get(const std::string& key, Done done) {
  const auto known = records_.find(key);
  Put(key, known == records_.end() ? "" : known->second.value, std::move(done));
}

void Store::HearResponse(int follower, const Words& words) {
  if (std::stoull(words[1]) != fence_) return;
  if (words[0] == "promised") {
    if (serves()) return;
    Merge(words, 2);
    promised_by_.insert(follower);
    if (serves()) host_.Tell("serves");
    return;
  }
  const auto proposal = proposals_.find(std::stoull(words[2]));
  if (proposal == proposals_.end()) return;
  proposal->second.accepted_by.insert(follower);
  if (!IsMajority(proposal->second.accepted_by)) return;
  const Proposal accepted = std::move(proposal->second);
  proposals_.erase(proposal);
  accepted.done(accepted.value);
}

void Store::SendToOthers(const std::set<int>& except, const std::string& message) {
  for (int process = 1; process <= kProcesses; ++process) {
    if (!except.contains(process)) host_.Send(process, message);
  }
}

void Store::SendProposal(uint64_t number) {
  const Proposal& proposal = proposals_.at(number);
  SendToOthers(proposal.accepted_by,
               absl::StrCat("accept ", fence_, " ", TextOf(proposal.key, {fence_, number, proposal.value})));
}

void Store::Resend() {
  if (fence_ != 0 && !serves()) SendToOthers(promised_by_, absl::StrCat("promise ", fence_));
  for (const auto& [number, proposal] : proposals_) SendProposal(number);
  host_.After(kResendEvery, [this] { Resend(); });
}

}  // namespace register_store
