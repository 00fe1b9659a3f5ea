#include "bramah/internal/c/arguments.h"

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <string>

#include "absl/strings/str_cat.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/outcome_status.h"
#include "core/api/path.h"

namespace bramah::c {
namespace {

// Each struct begins with its size and its flags.
constexpr size_t kStructBytesMin = offsetof(bramah_options, flags) + sizeof(uint64_t);
// A struct that claims a larger size is taken to be uninitialised.
constexpr size_t kStructBytesMax = 4096;
// A longer duration counts as infinite, so that sums of times cannot overflow.
constexpr absl::Duration kLongestFiniteDuration = absl::Hours(24 * 365 * 100);

bool HasFlag(uint64_t flags, bramah_flag flag) { return (flags & flag) != 0; }

std::string TextOf(const char* text) { return text == nullptr ? "" : text; }

// Returns a list with `text` as its only item, or an empty one. The C++ library splits the item at its commas.
std::vector<std::string> ListOf(const char* text) {
  if (TextOf(text).empty()) return {};
  return {text};
}

// Returns nothing for 0, which stands for the default.
std::optional<absl::Duration> DurationIfSet(int64_t nanoseconds) {
  if (nanoseconds == 0) return std::nullopt;
  const absl::Duration duration = absl::Nanoseconds(nanoseconds);
  return duration > kLongestFiniteDuration ? absl::InfiniteDuration() : duration;
}

absl::Status NegativeTimeout() { return BadOption("a timeout is negative", "set a positive one, or BRAMAH_FOREVER"); }

}  // namespace

absl::Status CheckRequired(std::initializer_list<Required> arguments) {
  for (const Required& argument : arguments) {
    if (argument.inherited) return InheritedByFork();
    if (argument.length > kContentBytesMax) return StatusOf(v1::TOO_LARGE, absl::StrCat("`", argument.name, "`"));
    if (!argument.missing) continue;
    return StatusWith(absl::StatusCode::kInvalidArgument, "null_argument", absl::StrCat("`", argument.name, "` is NULL"),
                      "pass a value, and check that the call which should have returned it has succeeded");
  }
  return absl::OkStatus();
}

absl::Status CheckFlags(uint64_t flags, uint64_t allowed) {
  if ((flags & ~allowed) == 0) return absl::OkStatus();
  return BadOption(absl::StrCat("this operation does not accept the flags ", flags & ~allowed),
                   "pass those that bramah/c.h lists for it");
}

absl::Status CopyStruct(const void* given, void* known, size_t known_size) {
  const size_t size = *static_cast<const size_t*>(given);
  const bool is_plausible = size >= kStructBytesMin && size <= kStructBytesMax && size % alignof(uint64_t) == 0;
  if (!is_plausible) return BadOption(absl::StrCat("a struct has the size ", size), "set its first field to sizeof the struct");
  const auto* const bytes = static_cast<const char*>(given);
  const size_t common = std::min(size, known_size);
  std::memcpy(known, bytes, common);
  const bool new_fields_are_zero = std::all_of(bytes + common, bytes + size, [](char byte) { return byte == 0; });
  if (new_fields_are_zero) return absl::OkStatus();
  return StatusWith(absl::StatusCode::kUnimplemented, "unsupported", "a struct sets a field that this library does not know",
                    "upgrade libbramah-c");
}

absl::StatusOr<Options> OptionsFrom(const bramah_options* given) {
  const absl::StatusOr<bramah_options> read = ReadStruct(given, BRAMAH_CACHE | BRAMAH_ONLY_STALE | BRAMAH_FORMER_IS_GONE);
  if (!read.ok()) return read.status();
  if (read->timeout < 0 || read->open_timeout < 0) return NegativeTimeout();
  return Options{.endpoints = ListOf(read->endpoints),
                 .principal = TextOf(read->principal),
                 .tls = TextOf(read->tls),
                 .timeout = DurationIfSet(read->timeout).value_or(Options().timeout),
                 .open_timeout = DurationIfSet(read->open_timeout),
                 .cache = HasFlag(read->flags, BRAMAH_CACHE),
                 .takes_over = TextOf(read->takes_over),
                 .former_is_gone = HasFlag(read->flags, BRAMAH_FORMER_IS_GONE),
                 .cell = TextOf(read->cell),
                 .only_stale = HasFlag(read->flags, BRAMAH_ONLY_STALE),
                 .lease = DurationIfSet(read->lease),
                 .proxies = ListOf(read->proxies),
                 .cell_id = TextOf(read->cell_id)};
}

absl::StatusOr<LockOptions> LockOptionsFrom(const bramah_lock_options* given) {
  const absl::StatusOr<bramah_lock_options> read =
      ReadStruct(given, BRAMAH_SHARED | BRAMAH_TRY | BRAMAH_EPHEMERAL | BRAMAH_PARENTS);
  if (!read.ok()) return read.status();
  if (read->timeout < 0) return NegativeTimeout();
  return LockOptions{.shared = HasFlag(read->flags, BRAMAH_SHARED),
                     .permits = static_cast<uint32_t>(std::min<uint64_t>(read->permits, UINT32_MAX)),
                     .lock_delay = absl::Nanoseconds(read->lock_delay),
                     .timeout = HasFlag(read->flags, BRAMAH_TRY) ? absl::ZeroDuration() : DurationIfSet(read->timeout),
                     .ephemeral = HasFlag(read->flags, BRAMAH_EPHEMERAL),
                     .parents = HasFlag(read->flags, BRAMAH_PARENTS)};
}

absl::StatusOr<WriteOptions> WriteOptionsFrom(uint64_t flags, uint64_t generation) {
  const bool compares = HasFlag(flags, BRAMAH_COMPARE);
  if (!compares && generation != 0) return BadOption("a generation is set, but BRAMAH_COMPARE is not", "add that flag");
  return WriteOptions{.generation = compares ? std::optional(generation) : std::nullopt,
                      .parents = HasFlag(flags, BRAMAH_PARENTS)};
}

}  // namespace bramah::c
