#include "sim/run/copies.h"

#include <string>
#include <utility>

#include "core/raft/members.h"
#include "core/replica/peers/greeting.h"
#include "sim/plan/plan.h"
#include "sim/plan/streams.h"

namespace bramah::sim {
namespace {

constexpr char kTester[] = "tester";
constexpr session::Nonce kTestersNonce{0x7e57e4, 0x7e57e4};
// The world has no connection with such an id, so it drops the responses.
constexpr uint64_t kTestersFirstConn = uint64_t{1} << 39;

// The copy of "r2m" is at "s2m".
std::string EndpointOfCopy(const std::string& endpoint) { return endpoint.empty() ? kDeadAddress : "s" + endpoint.substr(1); }

}  // namespace

// Pods keep their list, and other copies get one with every id that the cell may have. A spare has none, as with --join.
void Copies::Start(const v1::Fault& fault, ProcessId replica, Disk disk, bool has_log) {
  const ProcessId copy = world_.processes() + replica;
  world_.Restart(copy, fault.for_ns());
  world_.Restart(copy, kNever);
  Nodes::Copy& started = nodes_.CopyOf(replica);
  replica::ServerConfig& config = started.config;
  config = nodes_.ConfigOf(replica);
  config.superuser = kTester;
  if (!world_.plan().pods()) config.bootstrap.clear_members();
  if (config.dialling.slot == 0) config.dialling.listed = ListOfMembers(has_log ? world_.replicas() : 0);
  const auto keeps = [&](uint32_t id) { return has_log && (fault.amount() == id || fault.amount() > world_.replicas()); };
  for (v1::Configuration* const list : {&config.bootstrap, &config.dialling.listed}) {
    for (v1::Member& member : *list->mutable_members()) {
      const std::string original = config.dialling.slot != 0 ? member.endpoint() : world_.EndpointAt(member.id() - 1);
      member.set_endpoint(keeps(member.id()) && !original.empty() ? original : EndpointOfCopy(original));
    }
  }
  started.keeps_address = keeps(config.dialling.slot != 0 ? config.dialling.slot : replica + 1);
  if (!config.dialling.listen.empty()) config.dialling.listen = EndpointOfCopy(world_.EndpointAt(replica));
  world_.ReplaceDisk(copy, std::move(disk), /*lost=*/false);
  world_.SetEndpoint(copy, EndpointOfCopy(world_.EndpointAt(replica)));
  world_.Revive(copy);
  due_ = world_.now() + ElectionMinOf(world_.plan());
}

void Copies::Look() {
  due_ = world_.now() + ElectionMinOf(world_.plan());
  Dice dice(world_.plan().seed(), Stream::kCopies, static_cast<uint64_t>(world_.now()));
  for (ProcessId copy = world_.processes(); world_.IsCopy(copy); ++copy) {
    const replica::ServerView* const view = ServerAt(world_, copy);
    if (view != nullptr && view->phase == replica::Phase::kServing) return Order(copy, dice);
  }
}

// Each order comes on a new connection. The first ones only ask for a session.
void Copies::Order(ProcessId master, Dice& dice) {
  const replica::ServerView& view = *ServerAt(world_, master);
  const SessionId session = view.cell->SessionOf(kTestersNonce);
  v1::Hello hello;
  hello.set_version(replica::kProtocolVersion);
  hello.set_cell("local");
  hello.set_role(v1::Hello::CLIENT);
  hello.set_principal(kTester);
  hello.set_session(session.value());
  hello.set_connection_number(++connections_);
  hello.set_nonce_high(kTestersNonce.high);
  hello.set_nonce_low(kTestersNonce.low);
  v1::CreateSession create;
  create.set_nonce_high(kTestersNonce.high);
  create.set_nonce_low(kTestersNonce.low);
  v1::Request request;
  request.set_epoch(view.epoch.value());
  *request.mutable_command() = DrawOrder(*view.configuration, dice);
  request.mutable_command()->set_session(session.value());
  const ConnId conn(kTestersFirstConn + 2 * connections_);
  world_.Feed(master, ConnUp{conn, &hello});
  world_.Feed(master,
              Deliver{conn, session ? Message{MessageKind::kRequest, &request} : Message{MessageKind::kCreateSession, &create}});
  world_.Feed(master, ConnDown{conn, CloseReason::kPeerClosed});
}

v1::Command Copies::DrawOrder(const v1::Configuration& members, Dice& dice) const {
  const uint32_t any = members.members(static_cast<int>(dice.In(0, members.members_size() - 1))).id();
  const int64_t kind = dice.In(0, 9);
  const uint32_t next = raft::LatestMember(members).value() + 1;
  const bool has_spare = next <= world_.replicas() && ServerAt(world_, world_.processes() + next - 1) != nullptr;
  // A replica with an empty log joins whichever cell comes first.
  const replica::ServerView* const original = any <= world_.replicas() ? ServerAt(world_, any - 1) : nullptr;
  const bool has_original = original != nullptr && original->ready && original->cell_id != 0;
  v1::Command order;
  order.set_kind(v1::CHANGE_MEMBERS);
  if (kind < 4 && has_spare) {
    order.mutable_change()->mutable_joins()->set_id(next);
    order.mutable_change()->mutable_joins()->set_endpoint(world_.EndpointAt(world_.processes() + next - 1));
    if (kind < 2) order.mutable_change()->set_leaves(any);
  } else if (kind >= 4 && kind < 7 && has_original) {
    order.mutable_change()->mutable_moves()->set_id(any);
    order.mutable_change()->mutable_moves()->set_endpoint(world_.EndpointAt(any - 1));
  } else {
    order.set_kind(v1::HAND_OVER);
    order.set_successor(kind == 9 ? members.members().rbegin()->id() : any);
  }
  return order;
}

}  // namespace bramah::sim
