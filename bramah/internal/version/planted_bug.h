// Whether this program runs with a bug that was planted on purpose. Only a program that tools/mutants has built can: there,
// tools/mutation/planted_bug.cc.in replaces the implementation.
#ifndef BRAMAH_BRAMAH_INTERNAL_VERSION_PLANTED_BUG_H_
#define BRAMAH_BRAMAH_INTERNAL_VERSION_PLANTED_BUG_H_

#include <string>

namespace bramah {

// Returns the id of the mutant that is switched on, or an empty string.
std::string PlantedBug();

// Returns the shell words that start this program again with the same bug, or `usual` if it has none.
std::string CommandOfProgram(const std::string& usual);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_VERSION_PLANTED_BUG_H_
