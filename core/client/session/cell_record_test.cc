#include "core/client/session/cell_record.h"

#include "gtest/gtest.h"

namespace bramah::client {
namespace {

v1::CellRecord CellNamed(const char* name, uint64_t id, uint32_t incarnation, uint64_t origin = 0, uint64_t site = 0) {
  v1::Hello hello;
  hello.set_cell(name);
  hello.set_cell_id(id);
  hello.set_incarnation(incarnation);
  hello.set_origin(origin);
  hello.set_site(site);
  return CellOf(hello);
}

TEST(CellRecordTest, OrdersTwoRestoresOfOneBackupByTheirOrigins) {
  v1::CellRecord record = CellNamed("prod", 7, 2, /*origin=*/50);
  EXPECT_FALSE(Adopt(CellNamed("prod", 8, 2, /*origin=*/40), record));
  EXPECT_TRUE(Adopt(CellNamed("prod", 9, 2, /*origin=*/60), record));
  EXPECT_EQ(record.id(), 9U);
}

TEST(CellRecordTest, AnotherSiteOfItsCellStaysForeign) {
  const v1::CellRecord copy = CellNamed("prod", 7, 1, /*origin=*/0, /*site=*/5);
  v1::CellRecord record = CellNamed("prod", 7, 1);
  for (const Time now : {Time{0}, 900 * kSecond}) EXPECT_NE(WhyForeign(record, copy, now, 10 * kSecond), "");
}

TEST(CellRecordTest, AdmitsOnlyTheRecordedCellAndLaterIncarnations) {
  const struct {
    v1::CellRecord met;
    bool admitted;
    uint64_t id_afterwards;
  } rows[] = {{CellNamed("prod", 7, 2), true, 7},  {CellNamed("prod", 8, 3), true, 8},  {CellNamed("prod", 0, 0), true, 7},
              {CellNamed("prod", 8, 0), true, 7},  {CellNamed("prod", 8, 2), false, 7}, {CellNamed("prod", 8, 1), false, 7},
              {CellNamed("prod", 0, 1), false, 7}, {CellNamed("test", 8, 3), false, 7}};
  for (const auto& row : rows) {
    v1::CellRecord record = CellNamed("prod", 7, 2);
    EXPECT_EQ(Adopt(row.met, record), row.admitted) << row.met.ShortDebugString();
    EXPECT_EQ(record.id(), row.id_afterwards) << row.met.ShortDebugString();
  }
}

TEST(CellRecordTest, FollowsARestoreOnlyWhenItsOwnCellIsGone) {
  v1::CellRecord record = CellNamed("prod", 7, 1);
  NoteService(57 * kSecond, record);
  EXPECT_NE(WhyForeign(record, CellNamed("prod", 8, 2), kSecond, kSecond), "");
  EXPECT_NE(WhyForeign(record, CellNamed("prod", 8, 2), 57 * kSecond - 1, kSecond), "");
  EXPECT_EQ(WhyForeign(record, CellNamed("prod", 8, 2), 57 * kSecond, kSecond), "");
}

TEST(CellRecordTest, AProcessThatWasIdleLooksForItsCellFirstAlsoAcrossSessions) {
  v1::CellRecord shared = CellNamed("prod", 7, 1);
  v1::CellRecord record = shared;
  EXPECT_NE(WhyForeign(record, CellNamed("prod", 8, 2), 900 * kSecond, 10 * kSecond), "");
  ASSERT_TRUE(Adopt(record, shared));
  EXPECT_NE(WhyForeign(shared, CellNamed("prod", 8, 2), 909 * kSecond, 10 * kSecond), "");
  EXPECT_EQ(WhyForeign(shared, CellNamed("prod", 8, 2), 910 * kSecond, 10 * kSecond), "");
}

TEST(CellRecordTest, NeverFollowsACopyThatRanBesideItsCellNorDoesALaterSession) {
  v1::CellRecord shared = CellNamed("prod", 7, 1);
  v1::CellRecord record = shared;
  ASSERT_NE(WhyForeign(record, CellNamed("prod", 8, 2), 0, 1), "");
  NoteService(kSecond, record);
  ASSERT_TRUE(Adopt(record, shared));
  EXPECT_EQ(shared.gone_at_ns(), kSecond);
  EXPECT_FALSE(Adopt(CellNamed("prod", 8, 2), shared));
  EXPECT_TRUE(Adopt(CellNamed("prod", 9, 2), shared)) << "a real restore may repeat the incarnation of a drill";
}

TEST(CellRecordTest, KeepsTheMembersUntilItLearnsOthers) {
  v1::CellRecord record;
  v1::CellRecord met = CellNamed("prod", 7, 1);
  met.add_members("a:1");
  ASSERT_TRUE(Adopt(met, record));
  ASSERT_TRUE(Adopt(CellNamed("prod", 7, 1), record));
  EXPECT_EQ(record.SerializeAsString(), met.SerializeAsString());
}

}  // namespace
}  // namespace bramah::client
