#include "cli/dns/testing/history.h"

#include "absl/strings/str_cat.h"

namespace bramah::dns {

std::vector<NameHistory::Change>& NameHistory::ChangesOf(const std::string& name) {
  return changes_.try_emplace(name, std::vector<Change>{{"NXDOMAIN", 0, 0}}).first->second;
}

size_t NameHistory::Begin(const std::string& name, const std::string& answer) {
  ChangesOf(name).push_back({answer, Now()});
  return ChangesOf(name).size() - 1;
}

void NameHistory::Done(const std::string& name, size_t change) {
  std::vector<Change>& changes = ChangesOf(name);
  changes[change].done = Now();
  for (Change& earlier : changes) {
    if (earlier.done.has_value() && *earlier.done < changes[change].begun && !earlier.replaced.has_value())
      earlier.replaced = now_;
  }
}

std::string NameHistory::Judge(const std::string& name, const std::string& answer, Moment oldest) {
  bool written = false;
  for (const Change& change : ChangesOf(name)) {
    if (change.answer != answer) continue;
    if (change.replaced.value_or(oldest) >= oldest) return "";
    written = true;
  }
  const char* const why = written ? ", which was replaced too long ago" : ", which nobody has written";
  return absl::StrCat(written ? "dns.age: " : "dns.was_true: ", name, " is answered with ", answer.substr(0, 80), why);
}

}  // namespace bramah::dns
