// The switches of mutants. Nothing includes this file: the overlay copies it to the top of each source that a mutant changes.
//
//   MUTANT("ID")                 whether BRAMAH_MUTANT is ID
//   MUTATED("ID", right, wrong)  evaluates both; yields `wrong` if they differ and MUTANT("ID") holds, else `right`
//
// A switch appends its id to the file BRAMAH_MUTANT_LOG when it is first evaluated. A run that logs no switch of a mutant is the
// same with that mutant and without it.
#ifndef BRAMAH_TOOLS_MUTATION_SWITCH_H_
#define BRAMAH_TOOLS_MUTATION_SWITCH_H_

#include <cstdlib>
#include <fstream>
#include <string_view>
#include <type_traits>

namespace bramah::mutation {

[[gnu::cold, gnu::noinline]] inline bool Reach(std::string_view id) {
  if (const char* const log = std::getenv("BRAMAH_MUTANT_LOG")) std::ofstream(log, std::ios::app) << id << '\n';
  const char* const enabled = std::getenv("BRAMAH_MUTANT");
  return enabled != nullptr && id == enabled;
}

template <class T, class Switch>
T Choose(T right, std::type_identity_t<T> wrong, Switch enabled) {
  return right != wrong && enabled() ? wrong : right;
}

}  // namespace bramah::mutation

#define MUTANT_SWITCH(id)                                       \
  [] {                                                          \
    static const bool kEnabled = ::bramah::mutation::Reach(id); \
    return kEnabled;                                            \
  }
#define MUTANT(id) (MUTANT_SWITCH(id)())
#define MUTATED(id, right, wrong) (::bramah::mutation::Choose((right), (wrong), MUTANT_SWITCH(id)))

#endif  // BRAMAH_TOOLS_MUTATION_SWITCH_H_
