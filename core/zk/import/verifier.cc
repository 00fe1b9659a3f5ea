#include "core/zk/import/verifier.h"

#include <utility>

#include "absl/strings/str_cat.h"

namespace bramah::zk {
namespace {

std::pair<const char*, uint32_t> NameAndValue(Verifier::Counter counter, const Record& record) {
  if (counter == Verifier::Counter::kVersion) return {"version", record.version};
  if (counter == Verifier::Counter::kAclVersion) return {"ACL version", record.aversion};
  return {"number of created children", record.children_made};
}

}  // namespace

std::string ZxidText(uint64_t zxid) { return absl::StrCat("0x", absl::Hex(zxid)); }

void Verifier::OnSnapshot(uint64_t reaches) { snapshot_reaches_ = reaches; }

void Verifier::OnTransaction(const Place& place, uint64_t before) {
  ++verified_.transactions;
  if (place.zxid == before + 1) return;
  jumps_.push_back(absl::StrCat(std::string(place.file), ", byte ", place.offset, ": zxid ", ZxidText(place.zxid), " follows ",
                                ZxidText(before)));
}

void Verifier::OnFailedRequest(uint64_t zxid) {
  if (verified_.digest_zxid == zxid - 1) verified_.digest_zxid = zxid;
}

// Nothing records when an old server finished its snapshot. Within an epoch, zxids reveal every gap anyway.
bool Verifier::MayBeInSnapshot(uint64_t zxid) const {
  return verified_.digests == 0 && snapshot_reaches_.has_value() && zxid >> 32 <= *snapshot_reaches_ >> 32;
}

void Verifier::CheckCounter(const Place& place, const ServerTree& tree, std::string_view path, Counter counter, uint32_t next) {
  const ServerNode* const node = tree.Find(path);
  if (node == nullptr) return CheckExists(place, tree, path);
  const bool early = place.zxid <= snapshot_reaches_.value_or(0);
  // The snapshot may have a later znode of the same name.
  if (IsServersOwn(path) || (early && node->record.czxid.value() >= place.zxid)) return;
  const auto [name, present] = NameAndValue(counter, node->record);
  const auto step = static_cast<int32_t>(next - present);
  if (step == 1) {
    ++verified_.counters;
  } else if (step > 1 || !(counter == Counter::kAclVersion ? MayBeInSnapshot(place.zxid) : early)) {
    Contradict(place, absl::StrCat("the ", name, " of ", std::string(path), " goes from ", present, " to ", next));
  }
}

void Verifier::CheckExists(const Place& place, const ServerTree& tree, std::string_view path) {
  if (IsServersOwn(path) || MayBeInSnapshot(place.zxid) || tree.Find(path) != nullptr) return;
  Contradict(place, absl::StrCat("the transaction needs ", std::string(path), ", which does not exist"));
}

void Verifier::CheckAbsent(const Place& place, const ServerTree& tree, std::string_view path) {
  if (IsServersOwn(path) || place.zxid <= snapshot_reaches_.value_or(0) || tree.Find(path) == nullptr) return;
  Contradict(place, absl::StrCat("the transaction creates ", std::string(path), ", which exists"));
}

void Verifier::CheckDigest(const Place& place, const ServerTree& tree, uint64_t digest) {
  if (!tree.HasDigest(digest)) return Contradict(place, "ZooKeeper's digest differs from that of the imported tree");
  if (verified_.digests > 0 && !settled_.has_value()) settled_ = mismatch_;
  mismatch_.reset();
  jumps_.clear();
  ++verified_.digests;
  verified_.digest_zxid = place.zxid;
}

void Verifier::Contradict(const Place& place, const std::string& what) {
  if (mismatch_.has_value()) return;
  mismatch_ = absl::StrCat(std::string(place.file), ", byte ", place.offset, ": at zxid ", ZxidText(place.zxid), ", ", what);
}

std::vector<Problem> Verifier::Warnings() const {
  std::vector<Problem> warnings;
  if (settled_.has_value()) warnings.push_back({*settled_, "nothing needs to be done, because a later digest matches"});
  for (const std::string& jump : jumps_) {
    warnings.push_back({jump + " in a new epoch, and no digest shows that nothing is missing in between",
                        "check that all logs were copied, or compare with another server's import by 'bramah snapshot diff'"});
  }
  return warnings;
}

}  // namespace bramah::zk
