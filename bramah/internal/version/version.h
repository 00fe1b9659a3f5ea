// The version of this build.
#ifndef BRAMAH_BRAMAH_INTERNAL_VERSION_VERSION_H_
#define BRAMAH_BRAMAH_INTERNAL_VERSION_VERSION_H_

namespace bramah {

// The release and the commit, "0.3+g1e90b13", followed by ".dirty" if there were uncommitted changes. Only the release if
// the commit is unknown, as in another Bazel workspace. One shell word; the string is static.
const char* Version();

// The date of that commit, "2026-12-25 12:00 UTC"; the beginning of 1970 if it is unknown. The string is static.
const char* CommitDate();

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_VERSION_VERSION_H_
