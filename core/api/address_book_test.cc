#include "core/api/address_book.h"

#include <set>
#include <utility>

#include "gtest/gtest.h"

namespace bramah {
namespace {

class AddressBookTest : public testing::Test {
 protected:
  using Addresses = std::vector<std::string>;

  AddressBookTest() {
    book_.Resolved("b", {"old"});
    Reach(0, "old", 1);
  }
  void Reach(Time now, const std::string& address, uint32_t member) {
    v1::Hello peer;
    peer.set_member(member);
    book_.Reached(now, "b", address, peer);
  }

  AddressBook book_;
};

TEST_F(AddressBookTest, DialsThatAlternateEachGetEveryAddressFirst) {
  book_.Resolved("b", {"new"});
  for (const int dialers : {2, 3, 4}) {
    std::set<std::pair<int, std::string>> firsts;
    for (int dial = 0; dial < 32; ++dial) firsts.emplace(dial % dialers, book_.Choose("b").front());
    EXPECT_EQ(std::ssize(firsts), 2 * dialers);
  }
}

TEST_F(AddressBookTest, WaitsForTheResolverOnlyIfItKnowsNoAddress) {
  book_.Resolved("unknown", {});
  EXPECT_EQ(book_.Patience("unknown"), kNever);
  EXPECT_EQ(book_.Choose("unknown"), Addresses());
  book_.Resolved("b", {});
  EXPECT_EQ(book_.Patience("b"), AddressBook::kPatience);
  EXPECT_EQ(book_.Choose("b"), Addresses{"old"});
}

TEST_F(AddressBookTest, EverySecondDialGoesOnlyToANewAnswer) {
  for (int round = 0; round < 2; ++round) {
    book_.Resolved("b", {"new"});
    EXPECT_EQ(book_.Choose("b"), (Addresses{"old", "new"}));
    book_.Resolved("b", {"new"});
    EXPECT_EQ(book_.Choose("b"), Addresses{"new"});
  }
}

TEST_F(AddressBookTest, WhateverTheirTurnsTwoNamesWithWrongAnswersAreNotBothMissedAndBothAreFollowed) {
  book_.Resolved("c", {"old"});
  book_.Reached(0, "c", "old", v1::Hello());
  for (const char* const name : {"b", "c"}) book_.Resolved(name, {"new"});
  for (int dials_before = 0; dials_before < 4; ++dials_before) {
    AddressBook book = book_;
    for (int dial = 0; dial < dials_before; ++dial) book.Choose("b");
    std::set<std::string> followed;
    for (int round = 0; round < 4; ++round) {
      int to_answer = 0;
      for (const char* const name : {"b", "c"}) {
        if (book.Choose(name).front() == "old") continue;
        followed.insert(name);
        ++to_answer;
      }
      EXPECT_LE(to_answer, 1) << dials_before << " " << round;
    }
    EXPECT_EQ(followed.size(), 2U);
  }
}

TEST_F(AddressBookTest, EverNewAnswersKeepNeitherKindOfDialFromItsTurn) {
  for (int dial = 0; dial < 4; ++dial) {
    book_.Resolved("b", {"new" + std::to_string(dial)});
    EXPECT_EQ(book_.Choose("b").front() == "old", dial % 2 == 0);
  }
}

TEST_F(AddressBookTest, GoesThroughAllAddressesHoweverTheResolverOrdersThem) {
  book_.Resolved("b", {"old", "second"});
  EXPECT_EQ(book_.Choose("b").front(), "old");
  book_.Resolved("b", {"second", "old"});
  EXPECT_EQ(book_.Choose("b").front(), "second");
}

TEST_F(AddressBookTest, FollowsAServerThatHasMovedAtOnce) {
  book_.Resolved("b", {"new"});
  Reach(1, "new", 1);
  EXPECT_EQ(book_.Choose("b"), Addresses{"new"});
}

TEST_F(AddressBookTest, ForgetsItsServerForAnotherOnlyAfterAMinuteWithoutIt) {
  book_.Resolved("b", {"new"});
  Reach(0, "new", 2);
  Reach(1, "old", 1);
  Reach(AddressBook::kSuccession, "new", 2);
  EXPECT_EQ(book_.Choose("b").front(), "old");
  Reach(2 * AddressBook::kSuccession, "new", 2);
  for (int dial = 0; dial < 2; ++dial) EXPECT_EQ(book_.Choose("b"), Addresses{"new"});
}

}  // namespace
}  // namespace bramah
