// ZooKeeper's four-letter words, which monitoring tools send instead of a handshake. Each replica answers them itself. They show
// no paths, data or session ids, because nobody has authenticated.
#ifndef BRAMAH_CORE_ZK_WORDS_H_
#define BRAMAH_CORE_ZK_WORDS_H_

#include <cstddef>
#include <string>
#include <string_view>

#include "core/zk/context.h"

namespace bramah::zk {

class Gateway;
class Watches;

inline constexpr size_t kWordBytes = 4;

bool IsWord(std::string_view bytes);

// REQUIRES: IsWord(word).
std::string AnswerWord(std::string_view word, const Options& options, const Replica& replica, const Gateway& gateway,
                       const Watches& watches);

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_WORDS_H_
