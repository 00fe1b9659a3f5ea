// When a blocking read may take its result from the cache on the caller's thread [D-105].
#include <functional>
#include <map>
#include <string>

#include "bramah/batch.h"
#include "bramah/explanation.h"
#include "bramah/internal/client/calls/peek.h"
#include "bramah/testing/wired_library.h"
#include "gtest/gtest.h"

namespace bramah {
namespace {

// A session that has cached a file, by path and through a handle.
struct CachingReader {
  static constexpr char kPath[] = "/ls/test/f";

  CachingReader() {
    library.Await(writer.WriteAsync(kPath, "1")).value();
    FillCache();
  }
  void FillCache() {
    library.Settle();
    library.Await(session.ReadAsync(kPath)).value();
    library.Await(file.ReadAsync()).IgnoreError();
    library.Pass(absl::Milliseconds(1));
  }
  // The contents by both ways; "-" for a way that needs the library's thread.
  std::string Peeked() const {
    std::string text;
    for (const auto& peeked : {PeekFile(session, kPath), PeekFile(file)}) text += peeked.has_value() ? (*peeked)->contents : "-";
    return text;
  }

  WiredLibrary library;
  Session writer = library.Open("writer");
  Session session = library.Open("reader", {.cache = true});
  Handle file = library.Await(Handle::OpenAsync(session, kPath, {.create = Create::kMust})).value();
};

TEST(CallerCacheTest, NoHitFollowsTheWriteOfAnotherSession) {
  for (const bool cut : {false, true}) {
    CachingReader reader;
    reader.library.loop().Cut("reader", cut);
    ASSERT_EQ(reader.Peeked(), "11");
    ASSERT_TRUE(reader.library.Await(reader.writer.WriteAsync(reader.kPath, "2")).ok());
    EXPECT_EQ(reader.Peeked(), "--");
  }
}

TEST(CallerCacheTest, NoHitOvertakesAnOwnChangeAndHitsResumeAfterIt) {
  const std::map<std::string, std::function<void(CachingReader&)>> changes = {
      {"Write", [](CachingReader& r) { r.session.WriteAsync(r.kPath, "2"); }},
      {"Add", [](CachingReader& r) { r.session.AddAsync(r.kPath, 1); }},
      {"Handle::Write", [](CachingReader& r) { r.file.WriteAsync("2"); }},
      {"Handle::Add", [](CachingReader& r) { r.file.AddAsync(1); }},
      {"Batch", [](CachingReader& r) { Batch().Add(r.file, 1).CommitAsync(r.session); }},
  };
  for (const auto& [name, change] : changes) {
    CachingReader reader;
    change(reader);
    EXPECT_EQ(reader.Peeked(), "--") << name;
    reader.library.loop().Drain();
    EXPECT_EQ(reader.Peeked(), "--") << name;
    reader.FillCache();
    EXPECT_EQ(reader.Peeked(), "22") << name;
  }
}

TEST(CallerCacheTest, AWaitForALockStopsHitsOnlyUntilItIsQueuedAndWhileItIsCancelled) {
  CachingReader reader;
  const Lock held = reader.library.Await(reader.writer.AcquireAsync("/ls/test/l")).value();
  const Pending<Lock> wait = reader.session.AcquireAsync("/ls/test/l");
  for (int step = 0; step < 2; ++step) {
    if (step == 1) wait.Cancel();
    EXPECT_EQ(reader.Peeked(), "--");
    reader.FillCache();
    EXPECT_EQ(reader.Peeked(), "11") << step;
  }
}

TEST(CallerCacheTest, NoHitFollowsTheEndOfTheHandleOrTheSession) {
  for (const bool abandon : {false, true}) {
    CachingReader reader;
    reader.file.Poison();
    EXPECT_EQ(reader.Peeked(), "--");
    reader.FillCache();
    EXPECT_EQ(reader.Peeked(), "1-");
    abandon ? reader.session.Abandon() : void(reader.session.CloseAsync());
    EXPECT_EQ(reader.Peeked(), "--");
    reader.library.Pass(absl::Milliseconds(1));
    EXPECT_EQ(reader.Peeked(), "--");
  }
}

TEST(CallerCacheTest, AFewReadsAreLeftToTheLibraryToRenewTheLeaseInTime) {
  CachingReader reader;
  int renewals = 0;
  for (int read = 0; read < 1'000; ++read, reader.library.Pass(absl::Milliseconds(1))) {
    if (reader.Peeked() == "11") continue;
    ++renewals;
    const absl::Duration before = reader.library.Now();
    ASSERT_TRUE(reader.library.Await(reader.file.ReadAsync()).ok());
    EXPECT_EQ(reader.library.Now(), before) << "the read has waited for the master";
  }
  EXPECT_GT(renewals, 0);
  EXPECT_LT(renewals, 20);
}

TEST(CallerCacheTest, ErrorsAreThoseOfTheLibrarysThread) {
  CachingReader reader;
  const absl::Status absent = reader.library.Await(reader.session.ReadAsync("/ls/local/none")).status();
  EXPECT_EQ(Explain(absent).word, "not_found");
  EXPECT_EQ(PeekFile(reader.session, "/ls/local/none").value_or(File()).status(), absent);
  for (const char* path : {"/ls/other/f", "/f", "/ls/test/f/", ""})
    EXPECT_FALSE(PeekFile(reader.session, path).has_value()) << path;
}

}  // namespace
}  // namespace bramah
