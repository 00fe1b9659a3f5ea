// SaslFilter: takes the tokens out of the byte stream of one ZooKeeper client, so that the core sees only what they prove. Of
// each `sasl` request it leaves the header, with a v1::SaslStep. All other bytes pass unchanged, and only headers are ever held
// back.
#ifndef BRAMAH_NET_REAL_SASL_SASL_FILTER_H_
#define BRAMAH_NET_REAL_SASL_SASL_FILTER_H_

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/functional/function_ref.h"
#include "core/base/problem.h"
#include "core/wire/wire.pb.h"
#include "net_real/sasl/sasl_server.h"

namespace bramah::net_real {

class SaslFilter {
 public:
  static constexpr size_t kTokenBytesMax = 64 << 10;  // Active Directory's tickets stay below it
  static constexpr int kTokensMax = 8;                // of a connection; both mechanisms need at most 3

  // Takes the next bytes for the core, and the step if they are the header of a `sasl` request. Both are borrowed for the call.
  using Sink = absl::FunctionRef<void(std::string_view bytes, const v1::SaslStep* step)>;

  // `refused` is called at most once, with the reason for a failed step. Nothing passes after that step.
  SaslFilter(SaslExchange exchange, std::function<void(const Problem&)> refused)
      : exchange_(std::move(exchange)), refused_(std::move(refused)) {}

  // Takes the client's next bytes, in pieces of any size.
  void Pass(std::string_view input, Sink sink);

 private:
  size_t SkipOtherFrames(std::string_view input);
  void TakeHeld(Sink sink);
  SaslAnswer Answer(std::string_view body);
  void Emit(SaslAnswer answer, Sink sink);

  SaslExchange exchange_;
  std::function<void(const Problem&)> refused_;
  std::string held_;      // the beginning of a frame that is, or may be, a `sasl` request
  size_t passing_ = 0;    // bytes that remain of a frame that is not
  int tokens_ = 0;        // so far
  bool greeted_ = false;  // the handshake, which has no opcode, has begun
  bool proved_ = false;
  bool failed_ = false;
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_SASL_SASL_FILTER_H_
