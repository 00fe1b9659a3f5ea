// How the operations of the C interface check what their callers pass.
#ifndef BRAMAH_BRAMAH_INTERNAL_C_ARGUMENTS_H_
#define BRAMAH_BRAMAH_INTERNAL_C_ARGUMENTS_H_

#include <exception>
#include <initializer_list>
#include <string_view>

#include "bramah/internal/c/call.h"

namespace bramah::c {

// An argument that must not be NULL. An object must also be of this process, and contents must fit into a file.
struct Required {
  Required(const char* its_name, const char* text) : name(its_name), missing(text == nullptr) {}
  Required(const char* its_name, const void* bytes, size_t its_length)
      : name(its_name), missing(bytes == nullptr && its_length > 0), length(its_length) {}
  Required(const char* its_name, const OfProcess* object)
      : name(its_name), missing(object == nullptr), inherited(!missing && object->inherited()) {}

  const char* name;
  bool missing;
  bool inherited = false;
  size_t length = 0;
};

absl::Status CheckRequired(std::initializer_list<Required> arguments);
absl::Status CheckFlags(uint64_t flags, uint64_t allowed);
inline std::string_view BytesOf(const void* bytes, size_t length) { return {static_cast<const char*>(bytes), length}; }

// Checks the size with which the caller's struct begins. A struct of a later release may be longer, if its new fields are zero.
absl::Status CheckSize(const void* given, size_t known_size);

// Returns a copy of the caller's struct, or the defaults if there is none.
template <class Struct>
absl::StatusOr<Struct> ReadStruct(const Struct* given, uint64_t allowed_flags) {
  if (given == nullptr) return Struct{};
  absl::Status status = CheckSize(given, sizeof(Struct));
  if (status.ok()) status = CheckFlags(given->flags, allowed_flags);
  return status.ok() ? absl::StatusOr<Struct>(*given) : status;
}

absl::StatusOr<Options> OptionsFrom(const bramah_options* given);
absl::StatusOr<LockOptions> LockOptionsFrom(const bramah_lock_options* given);
// Refuses a generation without BRAMAH_COMPARE, which would give an unconditional write.
absl::StatusOr<WriteOptions> WriteOptionsFrom(uint64_t flags, uint64_t generation);

// The body of an operation: returns `begin()` if the arguments are acceptable. The library throws only if memory is exhausted.
template <class Begin>
bramah_call* Operate(std::initializer_list<Required> arguments, const Begin& begin) try {
  const absl::Status status = CheckRequired(arguments);
  return status.ok() ? begin() : Ended(status);
} catch (const std::exception&) {
  return nullptr;
}

}  // namespace bramah::c

#endif  // BRAMAH_BRAMAH_INTERNAL_C_ARGUMENTS_H_
