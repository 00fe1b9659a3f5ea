// What the fuzz targets ask of a store of znodes.
#ifndef BRAMAH_TOOLS_FUZZ_STORE_CHECK_H_
#define BRAMAH_TOOLS_FUZZ_STORE_CHECK_H_

#include <string>

#include "core/base/check.h"
#include "core/zk/store/store.h"

namespace bramah::fuzz {

// No zxid of the store is beyond `last`.
inline void CheckThatItLoads(const zk::Store& store, Position last) {
  std::string saved;
  ByteWriter out(&saved);
  store.Save(out);
  zk::Store loaded;
  ByteReader in(saved);
  BRAMAH_CHECK(loaded.Load(in, last, store.has_extras()));
  BRAMAH_CHECK(loaded.digest() == store.digest() && store.digest() == store.DigestSlow());
}

}  // namespace bramah::fuzz

#endif  // BRAMAH_TOOLS_FUZZ_STORE_CHECK_H_
