// The main function of every test program. usage: test_program [GTEST_FLAG...] [FILE...]
// Runs the tests defined in the FILEs (log_test.cc or core/raft/log_test.cc), or all tests. Exit code 64 if a FILE defines no test.
#include <algorithm>
#include <cstdio>
#include <set>
#include <string>

#include "gtest/gtest.h"

int main(int argc, char** argv) {
  testing::InitGoogleTest(&argc, argv);
  const std::set<std::string> selected(argv + 1, argv + argc);
  std::set<std::string> without_tests = selected;
  std::string included;
  std::string excluded;
  const testing::UnitTest& all = *testing::UnitTest::GetInstance();
  for (int i = 0; i < all.total_test_suite_count() && !selected.empty(); ++i) {
    const testing::TestSuite& suite = *all.GetTestSuite(i);
    for (int k = 0; k < suite.total_test_count(); ++k) {
      const testing::TestInfo& test = *suite.GetTestInfo(k);
      const std::string path = std::string("/") + test.file();
      const auto names_it = [&path](const std::string& file) { return path.ends_with("/" + file); };
      std::erase_if(without_tests, names_it);
      const bool runs = std::any_of(selected.begin(), selected.end(), names_it);
      (runs ? included : excluded).append(suite.name()).append(".").append(test.name()).append(":");
    }
  }
  if (!without_tests.empty()) {
    std::fprintf(stderr, "%s defines no test in this program; name a *_test.cc of its package\n", without_tests.begin()->c_str());
    return 64;
  }
  // GoogleTest prints its filter, so prefer the short form. Only exclusions, which follow '-', can narrow a user's filter.
  const std::string given = GTEST_FLAG_GET(filter);
  const char* const separator = given.contains('-') ? ":" : "-";
  if (!excluded.empty()) GTEST_FLAG_SET(filter, given == "*" ? included : given + separator + excluded);
  return RUN_ALL_TESTS();
}
