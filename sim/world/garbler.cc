#include "sim/world/garbler.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

namespace bramah::sim {

bool Garbler::Disarm(v1::Fault::Input input) {
  const bool due = due_.test(input);
  due_.reset(input);
  if (due) garbled_ = input;
  return due;
}

bool Garbler::ExplainDivergence() {
  due_.reset(v1::Fault::DIGESTS);
  return !std::exchange(misread_, {}).empty();
}

bool Garbler::HasMisreadMajorityOf(const v1::Configuration& members) const {
  const auto is_misread = [this](const v1::Member& member) { return misread_.contains(ReplicaId(member.id())); };
  return 2 * std::ranges::count_if(members.members(), is_misread) > members.members_size();
}

bool Garbler::Garble(ReplicaId sender, Message& message) {
  // A single digest proves nothing: the replica has to halt only when a majority contradicts it.
  if (const auto* state = message.As<v1::StateDigest>(); state != nullptr && state->index() != 0 && due_[v1::Fault::DIGESTS]) {
    state_ = *state;
    state_.set_digest(state_.digest() ^ 1);
    message.body = &state_;
    misread_.insert(sender);
    garbled_ = v1::Fault::DIGESTS;
  }
  if (const auto* relay = message.As<v1::Relay>(); relay != nullptr && relay->has_open() && Disarm(v1::Fault::CHANNEL)) {
    relay_ = *relay;
    relay_.mutable_open()->mutable_cell()->push_back('x');
    message.body = &relay_;
    return true;
  }
  const auto* const reply = message.As<v1::AppendReply>();
  if (reply == nullptr || !Disarm(v1::Fault::TERM)) return false;
  reply_ = *reply;
  reply_.set_term(reply_.term() | uint64_t{1} << 63);
  message.body = &reply_;
  return true;
}

bool Garbler::Garble(const v1::Hello*& hello) {
  if (!armed() || hello->role() != v1::Hello::PEER) return false;
  hello_ = *hello;
  if (Disarm(v1::Fault::VERSION)) {
    hello_.set_version(hello_.version() + 1);
  } else if (Disarm(v1::Fault::CELL_NAME)) {
    hello_.mutable_cell()->push_back('x');
  } else if (Disarm(v1::Fault::ROLE)) {
    hello_.set_role(v1::Hello::SERVER);
  } else {
    return false;
  }
  hello = &hello_;
  return true;
}

bool Garbler::Garble(const FileOp& last, std::vector<Blob>& reads) {
  if (!last.from_disk || reads.size() != 1 || reads[0].empty() || !Disarm(v1::Fault::SNAPSHOT)) return false;
  std::string bytes(reads[0].view());
  bytes.back() ^= 1;
  reads[0] = Blob(std::move(bytes));
  return true;
}

}  // namespace bramah::sim
