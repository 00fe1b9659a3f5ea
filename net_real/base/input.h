// The reader of all files that users supply: regular files, links, pipes and standard input.
#ifndef BRAMAH_NET_REAL_BASE_INPUT_H_
#define BRAMAH_NET_REAL_BASE_INPUT_H_

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "net_real/base/failure.h"

namespace bramah::net_real {

// Sets `bytes` to the rest of `fd`. `name` is for messages. Exit 74 if reading fails. Exit 65, "too_large", if there are more
// than `most` bytes; a regular file is then not read at all. Reading ends early, without an error, once the input turns out not
// to begin with `magic`. After an error `bytes` is unspecified.
std::optional<Failure> ReadInput(int fd, const std::string& name, size_t most, std::string* bytes, std::string_view magic = "");
// The same with the file `path`, or standard input if that is "-".
std::optional<Failure> ReadInputFile(const std::string& path, size_t most, std::string* bytes, std::string_view magic = "");

// Makes UTF-8 without a byte-order mark of what editors save as text: UTF-8 with or without a mark, or UTF-16 of either order
// with one. Other bytes stay as they are, and so do line ends. Exit 65, "bad_encoding", for malformed UTF-16, and for a text
// with a NUL, which is how UTF-32 and UTF-16 without a mark appear.
std::optional<Failure> DecodeText(const std::string& name, std::string* text);
// ReadInput and DecodeText. In a text without line feeds, carriage returns become line feeds.
std::optional<Failure> ReadText(int fd, const std::string& name, size_t most, std::string* text);
// The same with the file `path`, or standard input if that is "-".
std::optional<Failure> ReadTextFile(const std::string& path, size_t most, std::string* text);

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_BASE_INPUT_H_
