// Connections and messages between processes. Opening one takes a packet each way; a cut path swallows packets silently, so a
// dialler then gives up after a time-out, and a live end of a connection whose other end is gone learns it by sending (a reset),
// as with TCP.
#include <algorithm>
#include <tuple>

#include "core/base/check.h"
#include "sim/plan/plan.h"
#include "sim/plan/streams.h"
#include "sim/plan/timing.h"
#include "sim/world/world.h"

namespace bramah::sim {
namespace {

constexpr Duration kDialTimeout = 500 * kMillisecond;
// Each way of a handshake that net_real::Connection::kHandshakeMax allows. Clients give up a dial by their own timers.
constexpr Duration kHandshakeLegMax = kSecond;
// What TCP makes of a lost packet of a stream, and of a path that stays cut.
constexpr Duration kRetransmission = 200 * kMillisecond;
constexpr Duration kStreamTimeout = 3 * kSecond;

auto Locate(auto& connections, ConnId conn) {
  return std::lower_bound(connections.begin(), connections.end(), conn,
                          [](const auto& entry, ConnId id) { return entry.first < id; });
}

bool IsTooLate(const Links& links, ProcessId from, ProcessId to, Duration delay) {
  return delay > links.LongestDelay(from, to) + kHandshakeLegMax;
}

uint64_t PacketKey(ConnectionEnd end, uint64_t what) { return uint64_t{end.connection} << 3 | uint64_t{end.side} << 2 | what; }

}  // namespace

void World::Attach(Host& host, ConnId conn, ConnectionEnd end) {
  const auto at = Locate(host.connections, conn);
  BRAMAH_CHECK(at == host.connections.end() || at->first != conn);
  host.connections.insert(at, {conn, end});
}

void World::Detach(Host& host, ConnId conn) {
  const auto at = Locate(host.connections, conn);
  if (at != host.connections.end() && at->first == conn) host.connections.erase(at);
}

// What `host` knows as `conn`, unless that end is gone.
ConnectionEnd World::FindEnd(const Host& host, ConnId conn) const {
  if (conn.value() % 2 == 0) {
    const ConnectionEnd end = connections_.Accepted(conn);
    if (!end) return ConnectionEnd();
    const Connection::End& mine = connections_.at(end);
    return mine.process == host.id && mine.state == Connection::kUp ? end : ConnectionEnd();
  }
  const auto at = Locate(host.connections, conn);
  return at != host.connections.end() && at->first == conn ? at->second : ConnectionEnd();
}

// -------------------------------------------------------------------------------------------------------------------- opening

void World::OnListen(Host& host, const Effects::ConnectOp& op) {
  if (host.handshake.listening) frames_.Release(host.handshake.hello);
  host.handshake.listening = true;
  host.handshake.hello = frames_.Encode(MessageKind::kHello, op.hello);
  Fold(frames_.hash(host.handshake.hello));
}

void World::OnConnect(Host& host, const Effects::ConnectOp& op) {
  BRAMAH_CHECK(op.conn.value() % 2 == 1);
  Fold(op.conn.value());
  Fold(Hash64(op.endpoint));
  const bool zookeeper = op.endpoint.ends_with(kZooKeeperPort);
  const Resolver::Route route =
      zookeeper ? Resolver::Route{0, op.endpoint.substr(0, op.endpoint.rfind(':'))} : LookUpName(host, op.conn, op.endpoint);
  const std::string_view endpoint = route.address;
  if (!zookeeper && op.hello.proxy().empty()) host.handshake.principal = op.hello.principal();
  const FrameId hello = frames_.Encode(MessageKind::kHello, zookeeper ? op.hello : Greeting(host, op.hello));
  Fold(frames_.hash(hello));
  const ProcessId to = endpoint.empty() ? host.id : Dialled(host, op.conn, endpoint);
  if (IsStranger(to) != IsStranger(host.id))
    TakeEffect(v1::Fault::STRANGER, {IsStranger(host.id) ? host.id - processes_ : host.id, hosts_[to]->number - 1});
  const ConnectionEnd end = connections_.Add(host.id, host.incarnation, op.conn, to, hello);
  connections_.of(end).zookeeper = zookeeper;
  connections_.of(end).of_proxy = !op.hello.proxy().empty();
  // Only a replica that looks for itself is answered by its own process.
  connections_.of(end).refused = to == host.id && (op.hello.role() != v1::Hello::ASKER || endpoint != host.endpoint);
  Attach(host, op.conn, end);
  const bool unreachable = endpoint == kDeadAddress ||
                           (plan_.balancer() && host.actor != nullptr && endpoint != kBalancer && !endpoint.starts_with('c'));
  const Duration delay = route.wait + links_.Delay(host.id, to, PacketKey(end, 0));
  const bool late = host.actor == nullptr && IsTooLate(links_, host.id, to, delay);
  if (unreachable || late) frames_.Release(hello);
  if (unreachable || MeetsCut(host.id, to)) return TellDown(end, now_ + kDialTimeout, CloseReason::kUnreachable);
  if (late) return TellDown(end, now_ + 2 * kHandshakeLegMax, CloseReason::kUnreachable);
  Schedule(now_ + delay, {.kind = Happening::kDialed, .process = to, .a = end.connection});
}

Resolver::Route World::LookUpName(Host& host, ConnId conn, const std::string& name) {
  if (!host.resolver.has_value()) return {0, name};
  const ProcessId named = Dialled(host, conn, name);
  const v1::Fault* const fault = links_.ResolverFaultOf(host.id, named);
  if (fault == nullptr) return host.resolver->Dial(now_, conn, name, {name}, 0);
  TakeEffect(v1::Fault::RESOLVER, {host.id, named});
  std::vector<std::string> answer;
  if (fault->answer() == v1::Fault::RIGHT_ADDRESS) answer = {name};
  if (fault->answer() == v1::Fault::NEW_ADDRESS) answer = {NewAddressOf(name)};
  if (fault->answer() == v1::Fault::DEAD_ADDRESS) answer = {kDeadAddress};
  if (fault->answer() == v1::Fault::OTHER_ADDRESS) answer = {EndpointOf((named + 1) % replicas_ + 1)};
  return host.resolver->Dial(now_, conn, name, std::move(answer), static_cast<Duration>(fault->amount()));
}

bool World::CanFind(ProcessId from, ProcessId to) const {
  const std::optional<Resolver>& resolver = hosts_[from]->resolver;
  const v1::Fault* const fault = links_.ResolverFaultOf(from, to);
  if (fault == nullptr) return true;
  if (fault->answer() == v1::Fault::NEW_ADDRESS) return fault->amount() == 0;
  const std::string& name = hosts_[to]->endpoint;
  return resolver.has_value() && resolver->Knows(name) && !resolver->HasMoved(name);
}

// An endpoint that does not exist refuses, as the dialler's own does. So does a load balancer without a healthy replica.
ProcessId World::Dialled(const Host& host, ConnId conn, std::string_view endpoint) const {
  for (ProcessId proxy = replicas_; proxy < replicas_ + plan_.proxies(); ++proxy) {
    if (hosts_[proxy]->endpoint == endpoint) return proxy;
  }
  for (ProcessId copy = processes_; IsCopy(copy); ++copy) {
    if (hosts_[copy]->endpoint == endpoint) return copy;
  }
  std::vector<ProcessId> found;
  for (ProcessId replica = 0; replica < replicas_; ++replica) {
    const Host& other = *hosts_[replica];
    if (other.endpoint == endpoint) return Reached(host.id, replica);
    if (endpoint == kBalancer && other.node != nullptr && other.node->healthy()) found.push_back(replica);
  }
  const uint64_t draw = Draw(plan_.seed(), Stream::kBalancer, host.id, FoldHash(host.incarnation, conn.value()));
  return found.empty() ? host.id : found[Below(draw, found.size())];
}

// An impostor knows all that the other one says, but not who owns his certificate.
v1::Hello World::Greeting(const Host& host, const v1::Hello& hello) {
  if (host.handshake.impostures == 0) return hello;
  const Host& other = *hosts_[host.handshake.claims];
  TakeEffect(v1::Fault::IMPOSTOR, {host.id, other.id});
  v1::Hello said = hello;
  if (!IsReplica(other.id)) {
    said.set_role(v1::Hello::CLIENT);
    said.set_principal(other.handshake.principal);
  } else if (other.handshake.listening) {
    said = *frames_.Decode(other.handshake.hello).As<v1::Hello>();
    said.set_role(v1::Hello::PEER);
  }
  return said;
}

Proven World::ProvenBy(const Host& host) const {
  const bool client = !IsReplica(host.id) && !IsStranger(host.id);
  if (client) return {ReplicaId(), host.handshake.principal};
  return {plan_.pods() ? kAnyReplica : ReplicaId(host.number), ""};
}

void World::HangUp(const Host& host) {
  for (const auto& [conn, end] : host.connections) {
    if (end.side != 0) continue;
    TellDown(end, now_, CloseReason::kPeerClosed);
    TellDown(end.other(), now_, CloseReason::kPeerClosed);
  }
}

// A new client may then stop waiting for them before any has greeted it, as it does for a cell that is far away.
bool World::AreOthersOverloaded(ProcessId replica) const {
  for (ProcessId other = 0; other < replicas_; ++other) {
    if (other != replica && !IsOverloaded(other)) return false;
  }
  return replicas_ > 1;
}

// Who answers at the address of `replica`. Where one of ours is mistaken, the stranger of the same number is, too: each reaches
// the other cell.
ProcessId World::Reached(ProcessId from, ProcessId replica) const {
  if (has_copy()) return replica;
  const Host& host = *hosts_[from];
  const bool is_new_client = host.actor != nullptr && !(host.handshake.client_served && host.handshake.proxy_served);
  if (plan_.strangers_come_later() && is_new_client) return replica;
  const bool mistaken = links_.IsMistaken(IsStranger(from) ? from - processes_ : from, replica);
  if (mistaken && host.actor != nullptr && DrillOf(plan_) != nullptr && !CanTellDrill(host)) return replica;
  if (mistaken && is_new_client && !plan_.full_strength() && AreOthersOverloaded(replica)) {
    Notify(&Observer::Weakened, "STRANGER spared " + host.name + ", whose own cell was overloaded");
    return replica;
  }
  return IsStranger(from) == mistaken ? replica : processes_ + replica;
}

void World::NoteService(Host& host, const Input& input) {
  Handshake& own = host.handshake;
  for (const CoreEvent& event : effects_.events()) {
    own.client_served = own.client_served || event.kind == CoreEvent::kSessionOpened;
    own.proxy_served = own.proxy_served || event.kind == CoreEvent::kProxyServing;
    if (event.kind == CoreEvent::kSessionActive) own.drill[0].Served(now_);
  }
  const auto* const call = std::get_if<Call>(&input);
  if (call != nullptr && call->command->kind() == v1::OPEN_SESSION) own.drill[0].met = own.drill[0].closing = false;
  if (call != nullptr && call->command->kind() == v1::END_SESSION) own.drill[0].closing = true;
  const auto* const deliver = std::get_if<Deliver>(&input);
  const auto* const relay = deliver == nullptr ? nullptr : deliver->message.As<v1::Relay>();
  if (relay != nullptr && relay->renewal().lease_ns() > 0) own.drill[1].Served(now_);
}

// The other half of the lease is left for the dial, and the last eighth for the clocks.
bool World::CanTellDrill(const Host& host) const {
  const Timing timing = TimingOf(plan_);
  const Duration chosen = ChosenLeaseOf(plan_, host.number);
  const Duration patience = (std::min(timing.lease, chosen == 0 ? kNever : chosen) / 2 + timing.grace) / 8 * 7;
  const auto& [client, proxy] = host.handshake.drill;
  return client.CanTell(now_, patience) && (host.number > plan_.proxies() || proxy.CanTell(now_, patience));
}

// Connections that lead elsewhere than their endpoint does by now.
void World::BreakMisled() {
  if (has_copy()) return;
  for (const auto& host : hosts_) {
    for (const auto& [conn, end] : host->connections) {
      const ProcessId to = connections_.at(end.other()).process;
      const bool to_client = !IsReplica(to) && !IsStranger(to);
      if (end.side != 0 || to == host->id || to_client || Reached(host->id, hosts_[to]->number - 1) == to) continue;
      TellDown(end, now_, CloseReason::kPeerClosed);
      TellDown(end.other(), now_, CloseReason::kPeerClosed);
    }
  }
}

// Whose log does not tell yet which cell it is of belongs to any that takes it, as who has an empty disk does.
bool World::KnowsCell(FrameId hello) {
  const v1::Hello& said = *frames_.Decode(hello).As<v1::Hello>();
  return said.role() == v1::Hello::CLIENT || said.cell_id() != 0;
}

void World::OnDialed(const Happening& what) {
  Host& host = *hosts_[what.process];
  if (Defers(host, what)) return;
  const ConnectionEnd end{what.a, 1};
  Connection& connection = connections_.of(end);
  const FrameId hello = connection.hello;
  const ProcessId dialler = connection.end[0].process;
  if (host.node == nullptr || !host.handshake.listening || connection.refused) return Refuse(end.other(), !host.machine_up);
  const bool astray = !has_copy() && IsStranger(dialler) != IsStranger(host.id);
  if (astray && (plan_.certificates() || connection.zookeeper)) return Refuse(end.other(), false);
  if (astray && !(KnowsCell(hello) && KnowsCell(host.handshake.hello))) return Refuse(end.other(), false);
  connection.end[1] = {Connection::kUp, host.id, host.incarnation, Connections::AcceptedId(end), 0, false};
  Attach(host, connection.end[1].id, end);
  Spend(host, plan_.cpu().accept_ns());
  const Time back = now_ + links_.Delay(host.id, dialler, PacketKey(end, 1));
  if (MeetsCut(host.id, dialler)) {
    TellDown(end.other(), now_ + kDialTimeout, CloseReason::kUnreachable);
  } else if (IsReplica(dialler) && IsTooLate(links_, host.id, dialler, back - now_)) {
    TellDown(end.other(), now_ + 2 * kHandshakeLegMax, CloseReason::kUnreachable);
  } else {
    frames_.Share(host.handshake.hello);
    connection.end[0].usable_at = back;
    Schedule(back, {.kind = Happening::kUp,
                    .process = dialler,
                    .incarnation = connection.end[0].incarnation,
                    .a = end.connection,
                    .b = host.handshake.hello});
  }
  const v1::Hello* const said = frames_.Decode(hello).As<v1::Hello>();
  Proven proven = connection.zookeeper ? Proven{ReplicaId(), said->principal()} : ProvenBy(*hosts_[dialler]);
  if (!said->proxy().empty()) proven = {ReplicaId(), "", hosts_[dialler]->name};
  ConnUp up{Connections::AcceptedId(end), said, plan_.certificates() ? &proven : nullptr, connection.zookeeper};
  if (host.garbler.Garble(up.peer)) {
    TakeEffectOfGarbler(host);
    Notify(&Observer::Garbled, host.id);
  } else {
    Notify(&Observer::Delivered, dialler, host.id, Message{MessageKind::kHello, up.peer});
  }
  const uint64_t hash = FoldHash(up.conn.value(), frames_.hash(hello));
  frames_.Release(hello);
  Step(host, up, hash);
}

// Nobody accepted. A packet back says so, unless the machine is dead or the path is cut.
void World::Refuse(ConnectionEnd dialler, bool silently) {
  const ProcessId to = connections_.at(dialler).process;
  const ProcessId from = connections_.at(dialler.other()).process;
  frames_.Release(connections_.of(dialler).hello);
  const bool silent = silently || MeetsCut(from, to);
  const Duration delay = silent ? kDialTimeout : links_.Delay(from, to, PacketKey(dialler.other(), 1));
  const bool gives_up = IsReplica(to) && IsTooLate(links_, from, to, delay);
  TellDown(dialler, now_ + (gives_up ? std::min(delay, 2 * kHandshakeLegMax) : delay), CloseReason::kUnreachable);
}

void World::OnUp(const Happening& what) {
  Host& host = *hosts_[what.process];
  if (Defers(host, what)) return;
  const ConnectionEnd end{what.a, 0};
  Connection::End& mine = connections_.at(end);
  const FrameId hello = what.b;
  if (mine.state != Connection::kDialing) {
    frames_.Release(hello);
    return Reset(end);
  }
  mine.state = Connection::kUp;
  const Host& other = *hosts_[connections_.at(end.other()).process];
  const Proven proven = other.actor == nullptr ? ProvenBy(other) : Proven{ReplicaId(), "", other.name};
  const ConnUp up{mine.id, frames_.Decode(hello).As<v1::Hello>(), plan_.certificates() ? &proven : nullptr};
  if (host.resolver.has_value()) host.resolver->Greeted(now_, mine.id, *up.peer);
  if (IsStranger(other.id) && up.peer->cell_id() != 0) host.handshake.drill[connections_.of(end).of_proxy ? 1 : 0].met = true;
  Notify(&Observer::Delivered, connections_.at(end.other()).process, host.id, Message{MessageKind::kHello, up.peer});
  const uint64_t hash = FoldHash(mine.id.value(), frames_.hash(hello));
  frames_.Release(hello);
  Step(host, up, hash);
}

// -------------------------------------------------------------------------------------------------------------------- closing

// News of the end reaches `end` at `at`, at most once.
void World::TellDown(ConnectionEnd end, Time at, CloseReason why) {
  Connection::End& told = connections_.at(end);
  if (told.told) return;
  told.told = true;
  Schedule(at, {.kind = Happening::kDown,
                .small = end.side,
                .process = told.process,
                .a = end.connection,
                .b = static_cast<uint32_t>(why)});
}

void World::OnDown(const Happening& what) {
  Host& host = *hosts_[what.process];
  if (Defers(host, what)) return;
  const ConnectionEnd end{what.a, what.small};
  Connection::End& mine = connections_.at(end);
  if (mine.state != Connection::kDialing && mine.state != Connection::kUp) return;
  mine.state = Connection::kGone;
  Detach(host, mine.id);
  // While a client's resolver may fail, its driver names that as the reason of a failed dial.
  const auto why = static_cast<CloseReason>(what.b);
  const bool named = why == CloseReason::kUnreachable && host.resolver.has_value() && host.actor != nullptr;
  v1::Farewell refusal;
  refusal.set_code(v1::UNKNOWN_HOST);
  Step(host, ConnDown{mine.id, why, named ? &refusal : nullptr}, FoldHash(mine.id.value(), what.b));
}

void World::OnClose(Host& host, ConnId conn) {
  const ConnectionEnd end = FindEnd(host, conn);
  if (!end) return;
  Detach(host, conn);
  connections_.at(end).state = Connection::kGone;
  if (IsWorking(host)) return AwaitProcessor(host, {.kind = Output::kClose, .send = {.end = end}});
  SendClose(host, end);
}

// `silent` is gone; its other end hears of that, if the path is open. Losing the last messages to that news is a fault.
void World::Reset(ConnectionEnd silent) {
  const ProcessId from = connections_.at(silent).process;
  const Connection::End& other = connections_.at(silent.other());
  if (other.state != Connection::kUp && other.state != Connection::kDialing) return;
  if (MeetsCut(from, other.process)) return;
  Time arrives = now_ + links_.Delay(from, other.process, PacketKey(silent, 2));
  if (lifted_) arrives = std::max(arrives, connections_.at(silent).flushed_at);
  if (HasInterfaces() || ForbidsReordering(plan_.network())) arrives = std::max(arrives, connections_.at(silent).arrives_at);
  TellDown(silent.other(), std::max(arrives, connections_.at(silent).stream_until), CloseReason::kPeerClosed);
}

// The process of all these ends died. The kernel of a live machine says goodbye for it; a dead machine says nothing.
void World::DropConnections(Host& host, bool silently) {
  for (const auto& [conn, end] : host.connections) {
    connections_.at(end).state = Connection::kGone;
    if (!silently) Reset(end);
  }
  host.connections.clear();
}

// As the timeouts of a real driver do in the end: no dial stays pending, and no connection outlives its other end.
void World::EndStaleConnections() {
  for (const auto& host : hosts_) {
    for (const auto& [conn, end] : host->connections) {
      Connection::End& mine = connections_.at(end);
      if (mine.state != Connection::kDialing && connections_.at(end.other()).state != Connection::kGone) continue;
      // A dial that waits for its timeout may have been accepted by a server whose response was lost.
      const bool awaits_timeout = mine.state == Connection::kDialing && mine.told;
      if (awaits_timeout && connections_.at(end.other()).state == Connection::kUp) {
        TellDown(end.other(), now_, CloseReason::kStalled);
      }
      mine.told = false;  // the news may be on its way, but late
      TellDown(end, now_, CloseReason::kStalled);
    }
  }
}

// What waited for a paused or busy process that then died.
void World::DropBacklog(Host& host) {
  host.cpu.busy_until = 0;
  while (!host.cpu.queue.empty()) {
    for (const Happening& what : host.cpu.queue.Pop(now_, plan_.cpu())) host.backlog.push_back(what);
  }
  for (const Happening& what : host.backlog) {
    if (what.kind == Happening::kFrame || what.kind == Happening::kUp) frames_.Release(what.b);
    if (what.kind == Happening::kFrame) Notify(&Observer::Fared, what.message, MessageFate::kReceiverGone);
    if (what.kind == Happening::kDialed) Refuse({what.a, 0}, !host.machine_up);
  }
  host.backlog.clear();
}

// ------------------------------------------------------------------------------------------------------------------- messages

// ZooKeeper's protocol and that of proxies need what TCP gives: no segment is repeated or overtaken, and after one that is lost
// none arrives.
void World::KeepOrder(ConnectionEnd from, bool cut, Fate& fate) {
  Connection::End& sender = connections_.at(from);
  if (cut) TellDown(from, now_ + kStreamTimeout, CloseReason::kStalled);
  sender.severed = sender.severed || cut || fate.breaks;
  if (!sender.severed) sender.stream_until = std::max(sender.stream_until, now_ + fate.delay + (fate.lost ? kRetransmission : 0));
  if (!sender.severed) fate.delay = sender.stream_until - now_;
  fate.lost = sender.severed;
  fate.duplicate = false;
}

// Takes over the reference to `frame`.
void World::Leave(Host& host, ConnectionEnd end, FrameId frame, const Claim& claim, MessageId message) {
  if (host.actor == nullptr) Notify(&Observer::MessageLeft, host.id, claim);
  Notify(&Observer::Fared, message, MessageFate::kLeft);
  const Happening arrival{.kind = Happening::kFrame,
                          .small = static_cast<uint8_t>(1 - end.side),
                          .process = connections_.at(end.other()).process,
                          .a = end.connection,
                          .b = frame,
                          .message = message};
  if (HasInterfaces()) return AwaitInterface(host, Interface::kOut, arrival);
  Transmit(end, arrival);
}

// Puts a message on its link.
void World::Transmit(ConnectionEnd end, Happening arrival) {
  const FrameId frame = arrival.b;
  const ProcessId from = connections_.at(end).process;
  const Connection::End& to = connections_.at(end.other());
  Fate fate = links_.Next(from, to.process, frames_.hash(frame));
  if (fate.held) TakeEffect(v1::Fault::HOLD, {from, to.process});
  if (LimitsBandwidth(plan_.network()) || ForbidsReordering(plan_.network())) AwaitConnection(end, frame, fate);
  const MessageKind kind = frames_.kind(frame);
  const bool cut = MeetsCut(from, to.process) || links_.Stops(from, to.process, kind);
  if (cut && !links_.IsCut(from, to.process)) TakeEffect(v1::Fault::DROP, {from, to.process, static_cast<int>(kind)});
  if (kind == MessageKind::kZkSegment || kind == MessageKind::kRelay) KeepOrder(end, cut, fate);
  if (fate.lost || fate.breaks || cut) {
    frames_.Release(frame);
    const MessageFate dropped = cut ? MessageFate::kCut : MessageFate::kLost;
    Notify(&Observer::Fared, arrival.message, fate.breaks ? MessageFate::kConnectionBroke : dropped);
    if (!fate.breaks) return;
    TellDown(end.other(), now_ + fate.delay, CloseReason::kPeerClosed);
    return TellDown(end, now_ + links_.Delay(to.process, from, PacketKey(end, 3)), CloseReason::kPeerClosed);
  }
  if (HasInterfaces()) arrival.kind = Happening::kAtInterface;
  const Time arrives = std::max(to.usable_at, now_ + fate.delay);
  Schedule(arrives, arrival);
  if (lifted_) connections_.at(end).flushed_at = std::max(connections_.at(end).flushed_at, arrives);
  if (!fate.duplicate) return;
  frames_.Share(frame);
  Schedule(std::max(to.usable_at, now_ + fate.second_delay), arrival);
}

std::vector<MessageInFlight> World::MessagesInFlight() const {
  std::vector<MessageInFlight> messages;
  const auto add = [&](Time at, const Happening& what, MessageInFlight::Place place) {
    if (what.kind != Happening::kFrame && what.kind != Happening::kAtInterface) return;
    const ProcessId from = connections_.at(ConnectionEnd{what.a, what.small}.other()).process;
    messages.push_back({what.message, from, what.process, place, at, frames_.bytes(what.b)});
  };
  queue_.ForEach([&](Time at, const Happening& what) { add(at, what, MessageInFlight::kInNetwork); });
  for (const auto& host : hosts_) {
    for (const Happening& what : host->backlog) add(0, what, MessageInFlight::kAtReceiver);
    for (const Happening& what : host->cpu.queue.Waiting()) add(0, what, MessageInFlight::kAtReceiver);
    for (const InterfaceQueue& queue : host->interface.queues) {
      for (const Happening& what : queue.Waiting()) add(0, what, MessageInFlight::kWaitsForInterface);
    }
    const auto add_unsent = [&](const Held& send, MessageInFlight::Place place) {
      const ProcessId to = connections_.at(send.end.other()).process;
      messages.push_back({send.message, host->id, to, place, 0, frames_.bytes(send.frame)});
    };
    for (const Held& held : host->held) add_unsent(held, MessageInFlight::kWaitsForDisk);
    for (const Output& output : host->cpu.outputs) {
      if (output.kind == Output::kSend) add_unsent(output.send, MessageInFlight::kWaitsForProcessor);
    }
  }
  std::sort(messages.begin(), messages.end(),
            [](const auto& a, const auto& b) { return std::tie(a.id, a.arrives) < std::tie(b.id, b.arrives); });
  return messages;
}

void World::OnFrame(const Happening& what) {
  Host& host = *hosts_[what.process];
  if (Defers(host, what)) return;
  const ConnectionEnd end{what.a, what.small};
  const Connection::End& mine = connections_.at(end);
  const FrameId frame = what.b;
  Notify(&Observer::Fared, what.message, mine.state == Connection::kUp ? MessageFate::kDelivered : MessageFate::kReceiverGone);
  if (mine.state != Connection::kUp) {
    frames_.Release(frame);
    if (host.machine_up) Reset(end);
    return;
  }
  Spend(host, plan_.cpu().byte_ns() * static_cast<Duration>(frames_.size(frame)));
  Deliver deliver{mine.id, frames_.Decode(frame), DateAt(now_)};
  const ProcessId sender = connections_.at(end.other()).process;
  if (host.garbler.armed() && host.garbler.Garble(ReplicaId(sender + 1), deliver.message)) {
    Notify(&Observer::Garbled, host.id);
  } else {
    Notify(&Observer::Delivered, sender, host.id, deliver.message);
  }
  TakeEffectOfGarbler(host);
  const uint64_t hash = FoldHash(mine.id.value(), frames_.hash(frame));
  frames_.Release(frame);
  Step(host, deliver, hash);
}

}  // namespace bramah::sim
