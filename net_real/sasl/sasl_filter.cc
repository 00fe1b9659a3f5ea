#include "net_real/sasl/sasl_filter.h"

#include <algorithm>
#include <cstdint>

#include "core/zk/jute.h"
#include "core/zk/protocol.h"

namespace bramah::net_real {
namespace {

constexpr size_t kZkIntBytes = 4;
constexpr size_t kZkHeadBytes = 3 * kZkIntBytes;  // the length, the xid and the opcode

// Includes the length itself. A four-letter word reads as the length of a huge handshake.
size_t ZkFrameBytes(std::string_view frame) { return kZkIntBytes + static_cast<uint32_t>(zk::JuteReader(frame).Int()); }

// Returns how many bytes of `frame` decide whether it is a `sasl` request.
size_t ZkDecidingBytes(std::string_view frame, bool greeted) {
  return greeted && frame.size() >= kZkIntBytes && ZkFrameBytes(frame) >= kZkHeadBytes ? kZkHeadBytes : kZkIntBytes;
}

bool IsSaslRequest(std::string_view frame, bool greeted) {
  return ZkDecidingBytes(frame, greeted) == kZkHeadBytes && frame.size() >= kZkHeadBytes &&
         zk::JuteReader(frame.substr(2 * kZkIntBytes)).Int() == static_cast<int32_t>(zk::OpCode::kSasl);
}

}  // namespace

void SaslFilter::Pass(std::string_view input, Sink sink) {
  while (!input.empty() && !failed_) {
    size_t taken = held_.empty() ? SkipOtherFrames(input) : 0;
    if (taken > 0) {
      sink(input.substr(0, taken), nullptr);
    } else {
      const size_t wanted = IsSaslRequest(held_, greeted_) ? ZkFrameBytes(held_) : ZkDecidingBytes(held_, greeted_);
      taken = std::min(wanted - held_.size(), input.size());
      held_.append(input.substr(0, taken));
      TakeHeld(sink);
    }
    input.remove_prefix(taken);
  }
}

// Returns how many bytes at the beginning of `input` are known not to belong to a `sasl` request.
size_t SaslFilter::SkipOtherFrames(std::string_view input) {
  std::string_view rest = input;
  while (true) {
    const size_t skipped = std::min(passing_, rest.size());
    passing_ -= skipped;
    rest.remove_prefix(skipped);
    if (rest.size() < ZkDecidingBytes(rest, greeted_) || IsSaslRequest(rest, greeted_)) return input.size() - rest.size();
    passing_ = ZkFrameBytes(rest);
    greeted_ = true;
  }
}

void SaslFilter::TakeHeld(Sink sink) {
  if (held_.size() < ZkDecidingBytes(held_, greeted_)) return;
  if (!IsSaslRequest(held_, greeted_)) {
    SkipOtherFrames(held_);
    return sink(std::exchange(held_, {}), nullptr);
  }
  if (ZkFrameBytes(held_) > kZkHeadBytes + kZkIntBytes + kTokenBytesMax)
    return Emit({.refusal = Problem{"its token is larger than 64 KiB", "check the client, or reduce its ticket's groups"}}, sink);
  if (held_.size() == ZkFrameBytes(held_)) Emit(Answer(std::string_view(held_).substr(kZkHeadBytes)), sink);
}

SaslAnswer SaslFilter::Answer(std::string_view body) {
  zk::JuteReader in(body);
  const std::string_view token = in.Text();
  if (!in.ok()) return {.refusal = Problem{"its request has no complete token", "check the client"}};
  if (proved_) return {.refusal = Problem{"it sent a token after it was authenticated", "check the client"}};
  if (++tokens_ > kTokensMax) return {.refusal = Problem{"its exchange did not end after 8 tokens", "check the client"}};
  return exchange_(token);
}

void SaslFilter::Emit(SaslAnswer answer, Sink sink) {
  std::string head = held_.substr(0, kZkHeadBytes);
  zk::JuteWriter(&head).PatchInt(0, kZkHeadBytes - kZkIntBytes);
  held_.clear();
  held_.shrink_to_fit();
  v1::SaslStep step;
  failed_ = answer.refusal.has_value();
  if (failed_) {
    step.set_failed(true);
    refused_(*answer.refusal);
  } else {
    if (answer.token.has_value()) step.set_token(std::move(*answer.token));
    proved_ = !answer.identity.empty();
    step.set_identity(std::move(answer.identity));
  }
  sink(head, &step);
}

}  // namespace bramah::net_real
