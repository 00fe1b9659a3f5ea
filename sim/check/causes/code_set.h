// A set of response codes.
#ifndef BRAMAH_SIM_CHECK_CAUSES_CODE_SET_H_
#define BRAMAH_SIM_CHECK_CAUSES_CODE_SET_H_

#include <bitset>

#include "core/wire/wire.pb.h"

namespace bramah::sim {

class CodeSet {
 public:
  void AddIf(bool condition, v1::Code code) {
    if (condition) Add(code);
  }
  void Add(v1::Code code) { bits_.set(static_cast<size_t>(code)); }
  void Add(CodeSet other) { bits_ |= other.bits_; }
  bool Has(v1::Code code) const { return v1::Code_IsValid(code) && bits_[static_cast<size_t>(code)]; }
  bool empty() const { return bits_.none(); }

 private:
  std::bitset<v1::Code_ARRAYSIZE> bits_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_CODE_SET_H_
