// How far a name is from the one that was probably meant. Pure.
#ifndef BRAMAH_CLI_BASE_EDIT_DISTANCE_H_
#define BRAMAH_CLI_BASE_EDIT_DISTANCE_H_

#include <cstddef>
#include <string_view>

namespace bramah::cli {

// How many characters have to be put in, left out, replaced, or exchanged with their neighbour, to make `b` of `a`.
size_t EditDistance(std::string_view a, std::string_view b);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_BASE_EDIT_DISTANCE_H_
