// Listing: the names of a directory, put together from pages. A large directory fits into no single message.
//
// Every page is asked for with the last name known (Command.after). If a child was made, removed or written since the page before,
// the listing starts over, a few times at most; a directory that never rests is then listed as it was met. Names that were there
// all the time are in it, each once; of those that came or went meanwhile some may be and some not. Outcome.torn_since says so.
#ifndef BRAMAH_CORE_CLIENT_CALLS_LISTING_H_
#define BRAMAH_CORE_CLIENT_CALLS_LISTING_H_

#include <cstdint>

#include "core/wire/wire.pb.h"

namespace bramah::client {

// How large a page may be, about: far below the largest message, and few enough for any directory. A call in a session
// may ask for smaller ones.
inline constexpr uint32_t kPageBytes = 1 << 20;
// How often a listing starts over.
inline constexpr int kListingRestartsMax = 3;

class Listing {
 public:
  enum class Progress : uint8_t {
    kWhole,  // `names` is the answer
    kMore,   // `question` asks for the next page
    kStuck,  // the page says that names follow, and has none
  };
  // Takes the answer OK to `question`, a READ_DIR, and makes that the next question.
  Progress Take(const v1::Outcome& page, v1::Command& question);

  // The answer to the caller.
  const v1::Outcome& names() const { return names_; }
  // Whether they all were there at one moment, that of the last page.
  bool of_one_moment() const { return !torn_; }

 private:
  v1::Outcome names_;
  uint64_t first_page_at_ = 0;  // its Outcome.children_changed
  int restarts_ = 0;
  bool torn_ = false;
};

}  // namespace bramah::client

#endif  // BRAMAH_CORE_CLIENT_CALLS_LISTING_H_
