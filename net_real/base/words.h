// White space in values that people type or paste. Besides ASCII's, it includes the no-break spaces, the zero-width space, the
// ideographic space and the byte-order mark, which come along unseen from web pages and editors.
#ifndef BRAMAH_NET_REAL_BASE_WORDS_H_
#define BRAMAH_NET_REAL_BASE_WORDS_H_

#include <string>
#include <string_view>
#include <vector>

namespace bramah::net_real {

// `text` without white space at its end.
std::string_view TrimmedRight(std::string_view text);

// `text` without white space at either end.
std::string_view Trimmed(std::string_view text);

// The items of a list, which commas, white space or both separate. No item is empty.
std::vector<std::string> SplitWords(std::string_view text);

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_BASE_WORDS_H_
