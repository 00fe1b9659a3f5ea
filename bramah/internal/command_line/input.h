// Reading what a user hands over. Real files only.
#ifndef BRAMAH_BRAMAH_INTERNAL_COMMAND_LINE_INPUT_H_
#define BRAMAH_BRAMAH_INTERNAL_COMMAND_LINE_INPUT_H_

#include <cstddef>
#include <optional>
#include <string>

#include "net_real/base/failure.h"

namespace bramah::cli {

// Appends what `fd` has to `text`, but not more than `most` + 1 bytes: whoever finds more than `most` knows that it is too much.
// A failure is one of reading: what was read then is not what was meant. `name` is for its message.
std::optional<net_real::Failure> ReadInput(int fd, const std::string& name, size_t most, std::string* text);
// The same with the file `path`, or standard input if that is "-".
std::optional<net_real::Failure> ReadInputFile(const std::string& path, size_t most, std::string* text);

// Makes UTF-8 without a byte-order mark of what editors save as text: UTF-8, or UTF-16 of either order. Bytes that say nothing of
// being UTF-16 stay as they are. Exit 65 for what begins as UTF-16 or UTF-32 and cannot be read so. Line ends stay.
std::optional<net_real::Failure> DecodeText(const std::string& name, std::string* text);
// ReadInputFile and DecodeText; exit 65 if the file has more than `most` bytes.
std::optional<net_real::Failure> ReadTextFile(const std::string& path, size_t most, std::string* text);

}  // namespace bramah::cli

#endif  // BRAMAH_BRAMAH_INTERNAL_COMMAND_LINE_INPUT_H_
