// A master gets random changes of members, most of which it must refuse. A model predicts each response and the next
// configuration. The model uses none of the master's code, but takes the members' silence from the master's status.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "core/base/keyed.h"
#include "core/replica/testing/settled_server.h"

namespace bramah::replica {
namespace {

constexpr char kLoopbackEndpoint[] = "localhost:1";
constexpr size_t kLongestEndpoint = 300;
constexpr int kLargestCell = 9;

// Returns the element of `members` with that id, or null.
template <class Members>
const typename Members::value_type* FindInMembers(const Members& members, uint32_t id) {
  const auto found = std::find_if(members.begin(), members.end(), [id](const auto& member) { return member.id() == id; });
  return found == members.end() ? nullptr : &*found;
}

// Returns the highest id that a member has or ever had.
uint32_t HighestIdUsed(const v1::Configuration& cell) {
  uint32_t highest = cell.latest_member();
  for (const v1::Member& member : cell.members()) highest = std::max(highest, member.id());
  return highest;
}

// Predicts what a master does with a change, if no other change is under way.
class ModelOfChange {
 public:
  // Both arguments outlive the model.
  ModelOfChange(const v1::StatusReply& status, const v1::MemberChange& change)
      : status_(status), cell_(status.configuration()), change_(change) {}

  // Returns the response if the configuration stays as it is, and nothing if the master has to begin the change.
  std::optional<v1::Code> Response() const { return change_.has_moves() ? ResponseToMove() : ResponseToJoinOrLeave(); }

  // Returns the configuration after the first step of the change.
  v1::Configuration Begun() const {
    v1::Configuration next = cell_;
    if (!change_.has_moves()) next.set_latest_member(std::max(HighestIdUsed(cell_), change_.joins().id()));
    for (v1::Member& member : *next.mutable_members()) {
      if (member.id() == change_.moves().id()) member.set_endpoint(change_.moves().endpoint());
      if (member.id() == change_.leaves() && !change_.has_joins()) member.set_seat(v1::SEAT_LEAVING);
    }
    if (change_.has_joins()) {
      v1::Member& learner = *next.add_members();
      learner = change_.joins();
      learner.set_seat(v1::SEAT_LEARNER);
      learner.set_replaces(change_.leaves());
    }
    return next;
  }

 private:
  static bool IsWellFormed(const v1::Member& member) {
    return member.id() != 0 && !member.endpoint().empty() && member.endpoint().size() <= kLongestEndpoint;
  }

  std::optional<v1::Code> ResponseToMove() const {
    const v1::Member& moved = change_.moves();
    if (!IsWellFormed(moved) || change_.leaves() != 0) return v1::MALFORMED;
    if (IsInPlace(moved)) return v1::OK;
    if (FindInMembers(cell_.members(), moved.id()) == nullptr) return v1::NOT_FOUND;
    return RefusalOfEndpoint(moved.endpoint());
  }

  std::optional<v1::Code> ResponseToJoinOrLeave() const {
    if (!change_.has_joins() && change_.leaves() == 0) return v1::MALFORMED;
    const v1::MemberState* const leaver = FindInMembers(status_.members(), change_.leaves());
    const bool joining_is_done = !change_.has_joins() || IsInPlace(change_.joins());
    const bool leaving_is_done = leaver == nullptr && change_.leaves() <= HighestIdUsed(cell_);
    if (joining_is_done && leaving_is_done) return v1::OK;
    if (change_.leaves() != 0 && leaver == nullptr) return v1::NOT_FOUND;
    if (leaver != nullptr && leaver->silent_ns() < change_.silent_ns()) return v1::MEMBER_ANSWERS;
    if (change_.has_joins()) return RefusalOfNewcomer(change_.joins());
    if (!HasMajorityWithout(0) || !HasMajorityWithout(change_.leaves())) return v1::QUORUM_AT_RISK;
    return std::nullopt;
  }

  std::optional<v1::Code> RefusalOfNewcomer(const v1::Member& newcomer) const {
    if (!IsWellFormed(newcomer)) return v1::MALFORMED;
    if (newcomer.id() <= HighestIdUsed(cell_)) return v1::NUMBER_USED;
    if (const std::optional<v1::Code> refusal = RefusalOfEndpoint(newcomer.endpoint())) return refusal;
    if (cell_.members_size() >= kLargestCell) return v1::TOO_MANY_MEMBERS;
    return std::nullopt;
  }

  // A newcomer may take the endpoint of the member that it replaces.
  std::optional<v1::Code> RefusalOfEndpoint(const std::string& endpoint) const {
    for (const v1::Member& member : cell_.members()) {
      if (member.endpoint() == endpoint && member.id() != change_.leaves()) return v1::ENDPOINT_TAKEN;
    }
    if (endpoint == kLoopbackEndpoint && Begun().members_size() > 1) return v1::LOOPBACK_ENDPOINT;
    return std::nullopt;
  }

  bool IsInPlace(const v1::Member& wanted) const {
    const v1::Member* const member = FindInMembers(cell_.members(), wanted.id());
    return member != nullptr && member->endpoint() == wanted.endpoint();
  }

  // Returns whether most members other than `left_out` have answered lately. The id 0 leaves nobody out.
  bool HasMajorityWithout(uint32_t left_out) const {
    int voters = 0;
    int answering = 0;
    for (const v1::MemberState& member : status_.members()) {
      if (member.id() == left_out) continue;
      ++voters;
      if (member.reached() && !member.unheard() && member.silent_ns() <= cell_.election_min_ns()) ++answering;
    }
    return 2 * answering > voters;
  }

  const v1::StatusReply& status_;
  const v1::Configuration& cell_;
  const v1::MemberChange& change_;
};

// A master in a random situation, and an operator who asks it for random changes.
class RandomChanges {
 public:
  explicit RandomChanges(uint64_t seed) : seed_(seed), server_(Pick(std::array<uint32_t, 6>{1, 2, 3, 4, 5, kLargestCell})) {
    if (cell().members_size() > 3 && Chance(Roll(), 300'000)) RemoveLastMember();
    if (cell().members_size() >= 3 && Chance(Roll(), 600'000)) LoseMember(ReplicaId(2));
    server_.FallSilent();  // A change that begins now stays at its first step.
  }

  // Asks for changes until one begins, and adds the responses to `seen`. The first change that begins keeps out all others, so
  // none of those is sent in the first rounds.
  void AskUntilOneBegins(std::set<v1::Code>& seen) {
    constexpr int kRoundsOfRefusals = 30;
    const v1::StatusReply status = server_.Status();
    for (int round = 0; !testing::Test::HasFailure(); ++round) {
      const v1::MemberChange change = DrawChange();
      SCOPED_TRACE(change.ShortDebugString());
      const ModelOfChange model(status, change);
      if (const std::optional<v1::Code> response = model.Response()) {
        Expect(change, *response, status.configuration());
        seen.insert(*response);
      } else if (round >= kRoundsOfRefusals) {
        Expect(change, v1::OK, model.Begun());
        Expect(change, v1::OK, model.Begun());  // A client may repeat its request.
        return;
      }
    }
  }

  void ExpectOtherChangesKeptOut() {
    if (cell().members_size() == 1) return;  // The only member has moved, and needed nobody to commit that.
    const v1::Configuration before = cell();
    v1::MemberChange join;
    join.mutable_joins()->set_id(HighestIdUsed(before) + 1);
    join.mutable_joins()->set_endpoint("elsewhere");
    Expect(join, v1::MEMBERS_CHANGING, before);
    v1::MemberChange move;
    move.mutable_moves()->set_id(1);
    move.mutable_moves()->set_endpoint("elsewhere");
    Expect(move, v1::MEMBERS_CHANGING, before);
  }

 private:
  const v1::Configuration& cell() const { return *server_.view().configuration; }

  uint64_t Roll() { return Draw(seed_, /*stream=*/0, /*entity=*/0, draws_++); }

  template <class Choices>
  typename Choices::value_type Pick(const Choices& choices) {
    return choices.at(Below(Roll(), choices.size()));
  }

  // Returns 0, the id of a present or former member, or the first unused id.
  uint32_t DrawId() { return static_cast<uint32_t>(Below(Roll(), HighestIdUsed(cell()) + 2)); }

  std::string DrawEndpoint() {
    const std::string taken = cell().members(static_cast<int>(Between(Roll(), 0, cell().members_size() - 1))).endpoint();
    const std::string longest(kLongestEndpoint, 'r');
    return Pick(std::array<std::string, 6>{taken, taken, longest, longest + "r", "", kLoopbackEndpoint});
  }

  v1::MemberChange DrawChange() {
    v1::MemberChange change;
    if (Chance(Roll(), 500'000)) change.set_leaves(DrawId());
    if (Chance(Roll(), 200'000)) change.set_silent_ns(Between(Roll(), 1, 4 * kSecond));
    if (Chance(Roll(), 300'000)) return change;
    const bool joins = Chance(Roll(), 600'000);
    v1::Member& member = joins ? *change.mutable_joins() : *change.mutable_moves();
    const bool has_unused_id = joins && Chance(Roll(), 600'000);
    member.set_id(has_unused_id ? HighestIdUsed(cell()) + 1 : DrawId());
    member.set_endpoint(DrawEndpoint());
    return change;
  }

  v1::Code Ask(const v1::MemberChange& change) {
    v1::Request request = server_.RequestOf(session_, v1::CHANGE_MEMBERS);
    *request.mutable_command()->mutable_change() = change;
    return server_.Ask(conn_, request).outcome().code();
  }

  void Expect(const v1::MemberChange& change, v1::Code response, const v1::Configuration& next) {
    EXPECT_EQ(v1::Code_Name(Ask(change)), v1::Code_Name(response));
    EXPECT_EQ(cell().ShortDebugString(), next.ShortDebugString());
  }

  void RemoveLastMember() {
    v1::MemberChange change;
    change.set_leaves(HighestIdUsed(cell()));
    EXPECT_EQ(Ask(change), v1::OK);
    server_.Run(kSecond);
  }

  // The member's connection breaks, or the member falls silent for a time that may exceed an election timeout.
  void LoseMember(ReplicaId member) {
    if (Chance(Roll(), 300'000)) {
      server_.HangUp(server_.Dialled(member));
    } else {
      server_.FallSilent(member);
    }
    server_.Run(Between(Roll(), 0, 3 * kSecond));
  }

  uint64_t seed_;
  uint64_t draws_ = 0;
  SettledServer server_;
  ConnId conn_ = server_.Connect();
  uint64_t session_ = server_.Create(conn_, /*nonce=*/1);
};

TEST(ChangeOfMembers, IsAnsweredAsTheModelPredicts) {
  std::set<v1::Code> seen;
  for (uint64_t seed = 0; seed < 100; ++seed) {
    RandomChanges changes(seed);
    changes.AskUntilOneBegins(seen);
    changes.ExpectOtherChangesKeptOut();
    ASSERT_FALSE(HasFailure()) << "seed " << seed;
  }
  EXPECT_EQ(seen, (std::set{v1::OK, v1::MALFORMED, v1::NOT_FOUND, v1::MEMBER_ANSWERS, v1::NUMBER_USED, v1::ENDPOINT_TAKEN,
                            v1::LOOPBACK_ENDPOINT, v1::TOO_MANY_MEMBERS, v1::QUORUM_AT_RISK}));
}

}  // namespace
}  // namespace bramah::replica
