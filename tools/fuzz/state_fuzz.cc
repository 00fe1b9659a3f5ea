// The state in a snapshot: refused, or the only encoding of a sound state.
#include <string>

#include "core/base/check.h"
#include "core/cell/cell.h"
#include "core/cell/invariants.h"
#include "tools/fuzz/targets.h"

namespace bramah::fuzz {

void FuzzState(std::string_view bytes) {
  const cell::Limits limits;
  cell::Cell cell(&limits, 0);
  if (!cell.Load(bytes)) return;
  std::string again;
  cell.Save(&again);
  BRAMAH_CHECK(again == bytes);
  BRAMAH_CHECK(cell.digest() == cell.DigestSlow());
  BRAMAH_CHECK(!cell::CheckSavedState(cell.View()).has_value());
}

}  // namespace bramah::fuzz
