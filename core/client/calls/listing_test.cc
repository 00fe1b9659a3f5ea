// Directories that are listed in pages.
#include "core/client/calls/listing.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "core/client/testing/client_harness.h"

namespace bramah::client {
namespace {

v1::Outcome Page(const std::vector<std::string>& names, bool more, uint64_t changed = 5) {
  v1::Outcome page;
  page.set_instance(3);
  page.set_directory(true);
  page.set_children_changed(changed);
  page.set_more(more);
  for (const std::string& name : names) page.add_children()->set_name(name);
  return page;
}

std::vector<std::string> NamesOf(const v1::Outcome& outcome) {
  std::vector<std::string> names;
  for (const v1::ChildStat& child : outcome.children()) names.push_back(child.name());
  return names;
}

using Names = std::vector<std::string>;

TEST(Listing, PutsPagesTogether) {
  Listing listing;
  v1::Command question;
  EXPECT_EQ(listing.Take(Page({"a", "b"}, true), question), Listing::Progress::kMore);
  EXPECT_EQ(question.after(), "b");
  EXPECT_EQ(listing.Take(Page({"c"}, true), question), Listing::Progress::kMore);
  EXPECT_EQ(question.after(), "c");
  EXPECT_EQ(listing.Take(Page({"d"}, false), question), Listing::Progress::kWhole);
  EXPECT_EQ(NamesOf(listing.names()), (Names{"a", "b", "c", "d"}));
  EXPECT_FALSE(listing.names().more());
  EXPECT_TRUE(listing.of_one_moment());
}

TEST(Listing, ANameThatAPageRepeatsIsNotDoubled) {
  Listing listing;
  v1::Command question;
  listing.Take(Page({"a", "b"}, true), question);
  EXPECT_EQ(listing.Take(Page({"a", "b", "c", "d"}, false), question), Listing::Progress::kWhole);
  EXPECT_EQ(NamesOf(listing.names()), (Names{"a", "b", "c", "d"}));
}

TEST(Listing, StartsOverWhenTheDirectoryChanged) {
  Listing listing;
  v1::Command question;
  listing.Take(Page({"a", "b"}, true), question);
  EXPECT_EQ(listing.Take(Page({"c"}, false, 6), question), Listing::Progress::kMore);
  EXPECT_EQ(question.after(), "");
  listing.Take(Page({"b"}, true, 6), question);
  EXPECT_EQ(listing.Take(Page({"c"}, false, 6), question), Listing::Progress::kWhole);
  EXPECT_EQ(NamesOf(listing.names()), (Names{"b", "c"}));
  EXPECT_TRUE(listing.of_one_moment());
}

TEST(Listing, ADirectoryThatNeverRestsIsListedAsItWasMet) {
  Listing listing;
  v1::Command question;
  uint64_t changed = 5;
  int pages = 0;
  auto progress = Listing::Progress::kMore;
  while (progress == Listing::Progress::kMore && ++pages < 100) {
    progress = question.after().empty() ? listing.Take(Page({"a", "b"}, true, ++changed), question)
                                        : listing.Take(Page({"c"}, false, ++changed), question);
  }
  EXPECT_EQ(progress, Listing::Progress::kWhole);
  EXPECT_EQ(pages, 2 * (kListingRestartsMax + 1));
  EXPECT_EQ(NamesOf(listing.names()), (Names{"a", "b", "c"}));
  EXPECT_FALSE(listing.of_one_moment());
}

TEST(Listing, APageWithoutNamesThatPromisesMoreEndsIt) {
  Listing listing;
  v1::Command question;
  listing.Take(Page({"a"}, true), question);
  EXPECT_EQ(listing.Take(Page({"a"}, true), question), Listing::Progress::kStuck);
}

// ---- in the library

void Answer(Harness& h, const v1::Request& request, const v1::Outcome& outcome, uint32_t classes = 0) {
  v1::Reply reply = h.Replied(request, v1::OK);
  *reply.mutable_outcome() = outcome;
  reply.set_classes(classes);
  h.Deliver(reply);
}

TEST(Listing, TheCallerIsAnsweredOnceWithAllNames) {
  Harness h;
  h.OpenSession();
  const HandleId directory = h.OpenHandle("/d");
  const CallId list = h.Call(v1::READ_DIR, directory);
  const v1::Request first = h.Last<v1::Request>();
  EXPECT_EQ(first.command().page_bytes(), kPageBytes);
  const CallId later = h.Call(v1::GET_STAT, directory);
  Answer(h, first, Page({"a", "b"}, true));
  EXPECT_FALSE(h.Answered(list));
  const v1::Request second = h.Last<v1::Request>();
  EXPECT_EQ(second.command().after(), "b");
  Answer(h, first, Page({"a", "b"}, true));  // to a copy
  EXPECT_EQ(h.Requests(v1::READ_DIR).size(), 2u);
  EXPECT_TRUE(h.Requests(v1::GET_STAT).empty()) << "calls on one handle keep their order";
  Answer(h, second, Page({"c"}, false));
  EXPECT_EQ(NamesOf(h.answers[list]), (Names{"a", "b", "c"}));
  Answer(h, h.Requests(v1::GET_STAT).back(), v1::Outcome());
  EXPECT_TRUE(h.Answered(later));
}

TEST(Listing, WhatWasOfOneMomentIsKept) {
  ClientConfig config = DefaultConfig();
  config.cache_by_session = true;  // what is kept can be used at once
  Harness h(config);
  h.OpenSession();
  v1::Reply opened = h.Replied((h.Open("/d"), h.Last<v1::Request>()), v1::OK);
  opened.mutable_outcome()->set_instance(3);
  h.Deliver(opened);
  const HandleId directory(opened.outcome().handle());
  h.Call(v1::READ_DIR, directory);
  Answer(h, h.Last<v1::Request>(), Page({"a", "b"}, true), v1::CACHE_CHILDREN | v1::CACHE_STAT);
  EXPECT_FALSE(h.Answered(h.Call(v1::READ_DIR, directory))) << "half a listing is none";
  Answer(h, h.Last<v1::Request>(), Page({"c"}, false), v1::CACHE_CHILDREN | v1::CACHE_STAT);
  const CallId again = h.Call(v1::READ_DIR, directory);
  ASSERT_TRUE(h.Answered(again));
  EXPECT_EQ(NamesOf(h.answers[again]), (Names{"a", "b", "c"}));
}

TEST(Listing, WhatWasNeverOfOneMomentIsNotKept) {
  Harness h;
  h.OpenSession();
  v1::Reply opened = h.Replied((h.Open("/d"), h.Last<v1::Request>()), v1::OK);
  opened.mutable_outcome()->set_instance(3);
  h.Deliver(opened);
  const HandleId directory(opened.outcome().handle());
  const CallId list = h.Call(v1::READ_DIR, directory);
  for (uint64_t changed = 10; !h.Answered(list) && changed < 100; ++changed) {
    const v1::Request question = h.Last<v1::Request>();
    const bool first = question.command().after().empty();
    Answer(h, question, Page({first ? "a" : "b"}, first, changed), v1::CACHE_CHILDREN | v1::CACHE_STAT);
  }
  ASSERT_TRUE(h.Answered(list));
  EXPECT_FALSE(h.Answered(h.Call(v1::READ_DIR, directory)));
}

v1::Command StaleListing() {
  v1::Command read;
  read.set_kind(v1::READ_DIR);
  read.set_path("/d");
  read.set_stale(true);
  return read;
}

void AnswerStale(Harness& h, const v1::Request& request, const v1::Outcome& outcome, uint64_t applied) {
  v1::Reply reply;
  reply.set_id(request.id());
  reply.set_applied_index(applied);
  *reply.mutable_outcome() = outcome;
  h.Deliver(reply);
}

TEST(Listing, StaleReadsHavePagesToo) {
  Harness h;
  const CallId list = h.Call(StaleListing());
  h.Accept();
  const v1::Request first = h.Last<v1::Request>();
  EXPECT_EQ(first.command().page_bytes(), kPageBytes);
  AnswerStale(h, first, Page({"a"}, true), 40);
  const v1::Request second = h.Last<v1::Request>();
  EXPECT_EQ(second.command().after(), "a");
  EXPECT_EQ(second.applied_at_least(), 40u);
  AnswerStale(h, first, Page({"a"}, true), 40);  // to a copy
  EXPECT_FALSE(h.Answered(list));
  AnswerStale(h, second, Page({"b"}, false), 41);
  EXPECT_EQ(NamesOf(h.answers[list]), (Names{"a", "b"}));
  EXPECT_EQ(h.answers[list].applied_index(), 41u);
}

}  // namespace
}  // namespace bramah::client
