#include "tools/core_bench/lone_cell.h"

#include <algorithm>
#include <utility>

#include "core/api/command_kinds.h"
#include "core/base/check.h"

namespace bramah::bench {
namespace {

constexpr uint64_t kIndexMask = (uint64_t{1} << 48) - 1;

// The disk could not give a snapshot back.
replica::ServerConfig WithoutSnapshots(replica::ServerConfig config) {
  config.snapshot_after_bytes = UINT64_MAX;
  config.snapshot_after_entries = UINT64_MAX;
  return config;
}

}  // namespace

v1::Hello LoneCell::ClientHello() const {
  v1::Hello hello;
  hello.set_version(1);
  hello.set_cell(config_.cell);
  hello.set_role(v1::Hello::CLIENT);
  hello.set_connection_number(1);
  hello.set_principal("somebody");
  return hello;
}

LoneCell::LoneCell(Duration lease, bool frames) : LoneDriver(WithoutSnapshots(ConfigOf(1, lease))), frames_(frames) {
  BootServer();
  Step(ClockRate{true});  // it is so already; the disk goes on behind it
  AdvanceUntil([this] { return view().phase == replica::Phase::kServing; });
}

void LoneCell::BeforeStep() {
  ++steps_;
  if (watch_) watch_(true);
}

void LoneCell::AfterStep() {
  if (watch_) watch_(false);
  BRAMAH_CHECK(!view().halted);
}

void LoneCell::OnStepped(Effects& effects) {
  for (const CoreEvent& event : effects.events()) {
    if (event.kind != CoreEvent::kSessionLease || (event.session.value() & kIndexMask) >= by_session_.size()) continue;
    clients_[by_session_[event.session.value() & kIndexMask]].lease_until = event.time;
  }
}

void LoneCell::OnEffect(const Effects& effects, Effects::Ref ref) {
  if (ref.op == Effects::Op::kSend) OnSend(effects.send(ref));
}

void LoneCell::OnSend(const Effects::SendOp& send) {
  if (frames_) {
    bytes_.clear();
    EncodeFrame(send.kind, *send.body, &bytes_);
  }
  const Message message{send.kind, send.body};
  if (const auto* segment = message.As<v1::ZkSegment>()) unread_[send.to] += segment->data().size();
  if (send.to.value() >= kFirstGuest) return;
  const size_t number = ClientOf(send.to);
  Client& client = clients_[number];
  if (const auto* reply = message.As<v1::KeepAliveReply>()) return OnKeepAliveReply(client, *reply);
  if (const auto* reply = message.As<v1::Reply>()) {
    reply_ = *reply;
    ++replies_;
  }
  if (const auto* created = message.As<v1::CreateSessionReply>()) {
    BRAMAH_CHECK(created->code() == v1::OK);
    client.session = SessionId(created->session());
    by_session_.resize((created->session() & kIndexMask) + 1);
    by_session_.back() = number;
    keepalives_due_.push_back({now() + kLatency, number});
  }
}

void LoneCell::OnKeepAliveReply(Client& client, const v1::KeepAliveReply& reply) {
  if (client.dead) return;
  BRAMAH_CHECK(reply.code() == v1::OK);
  if (reply.items_size() > 0) ++client.told;
  for (const v1::SessionItem& item : reply.items()) client.acknowledged = std::max(client.acknowledged, item.number());
  keepalives_due_.push_back({now() + kLatency, static_cast<size_t>(&client - clients_.data())});
}

void LoneCell::Deliver(size_t client, MessageKind kind, const google::protobuf::Message& body) {
  Message message{kind, &body};
  if (frames_) {
    bytes_.clear();
    EncodeFrame(kind, body, &bytes_);
    message = DecodeFrame(bytes_, slots_).message;
  }
  Step(bramah::Deliver{ConnOf(client), message});
}

void LoneCell::SendKeepAlive(size_t number) {
  Client& client = clients_[number];
  if (client.dead) return;
  ++keepalives_;
  keepalive_.set_session(client.session.value());
  keepalive_.set_epoch(view().epoch.value());
  keepalive_.set_nonce(++client.nonce);
  keepalive_.set_acknowledged(client.acknowledged);
  Deliver(number, MessageKind::kKeepAlive, keepalive_);
}

bool LoneCell::DoNext(Time until) {
  const Time keepalive = keepalives_due_.empty() ? kNever : keepalives_due_.front().at;
  if (std::min(next_timer(), keepalive) > until) return false;
  if (keepalive > next_timer()) {
    FireTimer();
    return true;
  }
  MoveTo(std::max(now(), keepalive));
  const size_t client = keepalives_due_.front().client;
  keepalives_due_.pop_front();
  SendKeepAlive(client);
  return true;
}

void LoneCell::AdvanceTo(Time at) {
  while (DoNext(at)) {
  }
  MoveTo(at);
}

void LoneCell::AdvanceUntil(const std::function<bool()>& done) {
  while (!done()) BRAMAH_CHECK(DoNext(kNever - 1));
}

size_t LoneCell::AddClient(bool caches) {
  const size_t number = clients_.size();
  clients_.emplace_back();
  v1::Hello hello = ClientHello();
  if (number >= config_.admission.clients_of_one()) hello.set_principal("somebody else");
  Step(ConnUp{ConnOf(number), &hello});
  v1::CreateSession create;
  create.set_nonce_high((number + 1) * 0x9e3779b97f4a7c15u);
  create.set_caches(caches);
  Deliver(number, MessageKind::kCreateSession, create);
  BRAMAH_CHECK(clients_[number].session);
  return number;
}

ConnId LoneCell::AddGuest(const v1::Hello& hello, bool zookeeper) {
  const ConnId guest(kFirstGuest + 2 * unread_.size());
  unread_[guest] = 0;
  Step(ConnUp{guest, &hello, nullptr, zookeeper});
  return guest;
}

void LoneCell::SendBytes(ConnId guest, std::string bytes) {
  v1::ZkSegment segment;
  segment.set_data(std::move(bytes));
  segment.set_consumed(std::exchange(unread_[guest], 0));
  Step(bramah::Deliver{guest, Message{MessageKind::kZkSegment, &segment}});
}

void LoneCell::Send(size_t number, v1::Command command) {
  Client& client = clients_[number];
  command.set_session(client.session.value());
  if (RoadOf(command.kind()) == Road::kEntry) {
    command.set_seq(++client.seq);
    command.set_first_outstanding(client.seq);
  }
  if (command.handle() == 0) command.set_handle(1);
  command.set_check_digits(client.check_digits);
  v1::Request request;
  request.set_epoch(view().epoch.value());
  *request.mutable_command() = std::move(command);
  Deliver(number, MessageKind::kRequest, request);
}

const v1::Reply& LoneCell::Call(size_t client, const v1::Command& command) {
  const uint64_t before = replies_;
  Send(client, command);
  BRAMAH_CHECK(replies_ == before + 1 && reply_.outcome().code() == v1::OK);
  if (command.kind() == v1::OPEN) clients_[client].check_digits = reply_.outcome().check_digits();
  return reply_;
}

}  // namespace bramah::bench
