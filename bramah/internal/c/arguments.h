// Checks the arguments that a C program passes to the functions of bramah/c.h, and converts its structs to the options of the C++
// library. A bad argument gives a failed call, and never a crash.
#ifndef BRAMAH_BRAMAH_INTERNAL_C_ARGUMENTS_H_
#define BRAMAH_BRAMAH_INTERNAL_C_ARGUMENTS_H_

#include <exception>
#include <initializer_list>
#include <string_view>

#include "bramah/internal/c/call.h"

namespace bramah::c {

// An argument that must not be NULL, as CheckRequired sees it.
struct Required {
  // A text that ends with a NUL.
  Required(const char* its_name, const char* text) : name(its_name), missing(text == nullptr) {}
  // Contents, which must fit into a file. `bytes` may be NULL if the length is 0.
  Required(const char* its_name, const void* bytes, size_t its_length)
      : name(its_name), missing(bytes == nullptr && its_length > 0), length(its_length) {}
  // An object of the interface, which this process must have created.
  Required(const char* its_name, const OfProcess* object)
      : name(its_name), missing(object == nullptr), inherited(!missing && object->inherited()) {}

  const char* name;        // The parameter's name in bramah/c.h, for the error message.
  bool missing;            // The argument is NULL.
  bool inherited = false;  // The object was created before a fork, by the parent.
  size_t length = 0;       // The number of bytes of contents, and 0 for other arguments.
};

// Returns the error of the first argument that is inherited, too large or NULL.
absl::Status CheckRequired(std::initializer_list<Required> arguments);
// Returns kInvalidArgument if `flags` has a bit that `allowed` lacks.
absl::Status CheckFlags(uint64_t flags, uint64_t allowed);
// Returns a view of the caller's bytes, which is valid only until the operation returns.
inline std::string_view BytesOf(const void* bytes, size_t length) { return {static_cast<const char*>(bytes), length}; }

// Copies the caller's struct over `known`, which has `known_size` bytes. A struct of an earlier release is shorter, and leaves
// the later fields alone. One of a later release may be longer, if its new fields are zero.
absl::Status CopyStruct(const void* given, void* known, size_t known_size);

// Returns a copy of the caller's struct, or the defaults if `given` is NULL. Fails as CopyStruct and CheckFlags do.
template <class Struct>
absl::StatusOr<Struct> ReadStruct(const Struct* given, uint64_t allowed_flags) {
  Struct read{};
  if (given == nullptr) return read;
  absl::Status status = CopyStruct(given, &read, sizeof(Struct));
  if (status.ok()) status = CheckFlags(read.flags, allowed_flags);
  if (!status.ok()) return status;
  return read;
}

// OptionsFrom and LockOptionsFrom convert the caller's struct. They fail as ReadStruct does, and for a negative timeout.
absl::StatusOr<Options> OptionsFrom(const bramah_options* given);
absl::StatusOr<LockOptions> LockOptionsFrom(const bramah_lock_options* given);
// Refuses a generation without BRAMAH_COMPARE, which would give an unconditional write.
absl::StatusOr<WriteOptions> WriteOptionsFrom(uint64_t flags, uint64_t generation);

// The body of each operation. Returns `begin()` if the arguments are acceptable, and a failed call otherwise. No exception may
// reach C, so it returns null if one is thrown, which the library does only if memory is exhausted.
template <class Begin>
bramah_call* Operate(std::initializer_list<Required> arguments, const Begin& begin) try {
  const absl::Status status = CheckRequired(arguments);
  if (!status.ok()) return Ended(status);
  return begin();
} catch (const std::exception&) {
  return nullptr;
}

}  // namespace bramah::c

#endif  // BRAMAH_BRAMAH_INTERNAL_C_ARGUMENTS_H_
