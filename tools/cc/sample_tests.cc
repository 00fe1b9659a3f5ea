// Input of test_main_test.sh: tests that appear to come from two files.
#include "gtest/gtest.h"

class Values : public testing::TestWithParam<int> {};

#line 1 "folder/good_test.cc"
TEST(Shared, Passes) { SUCCEED(); }
TEST_P(Values, Passes) { SUCCEED(); }
INSTANTIATE_TEST_SUITE_P(One, Values, testing::Values(1));

#line 1 "folder/bad_test.cc"
TEST(Shared, Fails) { FAIL(); }
