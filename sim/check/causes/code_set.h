// A set of response codes.
#ifndef BRAMAH_SIM_CHECK_CAUSES_CODE_SET_H_
#define BRAMAH_SIM_CHECK_CAUSES_CODE_SET_H_

#include <cstdint>

#include "core/wire/wire.pb.h"

namespace bramah::sim {

class CodeSet {
 public:
  void AddIf(bool condition, v1::Code code) { bits_ |= condition ? uint64_t{1} << code : 0; }
  void Add(v1::Code code) { AddIf(true, code); }
  void Add(CodeSet other) { bits_ |= other.bits_; }
  bool Has(v1::Code code) const { return v1::Code_IsValid(code) && (bits_ >> code & 1) != 0; }
  bool empty() const { return bits_ == 0; }

 private:
  static_assert(v1::Code_MAX < 64);
  uint64_t bits_ = 0;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_CODE_SET_H_
