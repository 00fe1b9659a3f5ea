#include "core/client/calls/handles.h"

#include <utility>
#include <vector>

#include "core/client/calls/handle_ids.h"
#include "gtest/gtest.h"

namespace bramah::client {
namespace {

TEST(HandlesTest, JudgesWhatACallMayUse) {
  Handles handles;
  const HandleId id = handles.Add()->first;
  EXPECT_EQ(handles.Judge(id), v1::BAD_HANDLE);
  handles.Find(id)->open = true;
  EXPECT_EQ(handles.Judge(id), v1::OK);
  handles.Find(id)->poisoned = true;
  EXPECT_EQ(handles.Judge(id), v1::POISONED);
  handles.Erase(id);
  EXPECT_EQ(handles.Judge(id), v1::BAD_HANDLE);
  EXPECT_EQ(handles.Judge(HandleId()), v1::BAD_HANDLE);
}

TEST(HandlesTest, C61_HandlesOfASessionThatIsOverAreKnownForEver) {
  Handles handles;
  const HandleId first = handles.Add()->first;
  const HandleId again = NextUse(first);
  handles.Reopen(again, {}).open = true;
  handles.End();
  const HandleId second = handles.Add()->first;
  EXPECT_EQ(handles.Judge(first), v1::SESSION_EXPIRED);
  EXPECT_EQ(handles.Judge(again), v1::SESSION_EXPIRED);
  EXPECT_EQ(handles.Judge(second), v1::BAD_HANDLE);
}

TEST(HandlesTest, NamesTheLatestUseOfWhatTheMasterKnows) {
  Handles handles;
  const HandleId id = handles.Add()->first;
  EXPECT_EQ(handles.NameOf(id), id);
  Handle closed = std::move(*handles.Find(id));
  handles.Erase(id);
  EXPECT_EQ(handles.NameOf(id), HandleId());
  handles.Reopen(NextUse(id), std::move(closed));
  EXPECT_EQ(handles.NameOf(id), NextUse(id));
}

TEST(HandlesTest, PassesOnWhoWaitsForACall) {
  Handles handles;
  std::vector<HandleId> ids;
  for (const uint64_t issued : {7, 8, 7}) {
    const auto made = handles.Add();
    made->second->issued = issued;
    ids.push_back(made->first);
  }
  EXPECT_EQ(handles.PassIssued(ids, 7, 9), (std::vector<HandleId>{ids[0], ids[2]}));
  EXPECT_EQ(handles.Find(ids[2])->issued, 9u);
  EXPECT_EQ(handles.Find(ids[1])->issued, 8u);
}

TEST(HandlesTest, RevokesThoseOfOneNodeOnly) {
  Handles handles;
  const HandleId unopened = handles.Add()->first;
  const HandleId one = handles.Add()->first;
  const HandleId other = handles.Add()->first;
  handles.Opening(one, 50);
  handles.Opened(one, Position(5));
  handles.Opening(other, 60);
  handles.Opened(other, Position(6));
  handles.RevokeAll(Position());
  handles.RevokeAll(Position(5));
  EXPECT_FALSE(handles.Find(unopened)->revoked);
  EXPECT_TRUE(handles.Find(one)->revoked);
  EXPECT_FALSE(handles.Find(other)->revoked);
}

TEST(HandlesTest, IndexesFollowAHandleThroughItsUses) {
  Handles handles;
  const HandleId id = handles.Add()->first;
  handles.Opening(id, 50);
  handles.Opened(id, Position(5));
  handles.Doubt(id);
  const Handle closed = *handles.Find(id);
  handles.Erase(id);
  EXPECT_TRUE(handles.doubted().empty());
  handles.Reopen(NextUse(id), closed);
  EXPECT_EQ(handles.OfNode(Position(5)), std::vector{NextUse(id)});
  EXPECT_EQ(handles.OfHold(50), std::vector{NextUse(id)});
  handles.Clear();
  EXPECT_TRUE(handles.OfNode(Position(5)).empty() && handles.OfHold(50).empty() && !handles.NameOf(id));
}

}  // namespace
}  // namespace bramah::client
