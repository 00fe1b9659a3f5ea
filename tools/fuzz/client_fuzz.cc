// The client library between an application that calls anything and replicas that answer anything.
#include <string>

#include "core/client/testing/client_harness.h"
#include "core/wire/protobuf_log.h"
#include "tools/fuzz/messages.h"
#include "tools/fuzz/targets.h"

namespace bramah::fuzz {
namespace {

// An answer is only looked at if it is one to what was asked: that is filled in.
void Complete(const client::Harness& client, v1::Reply& reply) {
  if (client.Count<v1::Request>() == 0) return;
  v1::Reply fitting = client.Replied(client.Last<v1::Request>(), reply.outcome().code());
  fitting.mutable_outcome()->MergeFrom(reply.outcome());
  reply.set_epoch(fitting.epoch());
  reply.set_id(fitting.id());
  reply.set_session(fitting.session());
  *reply.mutable_outcome() = fitting.outcome();
}
void Complete(const client::Harness& client, v1::KeepAliveReply& reply) {
  if (client.Count<v1::KeepAlive>() == 0) return;
  reply.MergeFrom(client.Kept(reply.hold_ns(), reply.lease_ns(), reply.code()));
}
void Complete(const client::Harness& client, v1::CreateSessionReply& reply) {
  if (client.Count<v1::CreateSession>() > 0) reply.MergeFrom(client.Created(reply.hold_ns(), reply.lease_ns()));
}

void Act(Input& in, client::Harness& client, MessageSlots& slots) {
  const uint8_t what = in.Byte();
  switch (what % 8) {
    case 0:
      return client.Run(in.Byte() * 50 * kMillisecond);
    case 1:
      return client.Sleep(in.Byte() * 200 * kMillisecond);
    case 2:
      if (!client.dials.empty()) client.Accept(in.Byte() % 4, what < 128 ? "demo" : "another");
      return;
    case 3:
      if (!client.dials.empty()) client.Step(ConnDown{client.conn(), static_cast<CloseReason>(in.Byte() % 7)});
      return;
    case 4: {
      v1::Command call;
      const std::string_view bytes = in.Bytes();
      const ProtobufLogSilencer quiet;
      if (call.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) client.Call(call, what < 128);
      return;
    }
    default:
      break;
  }
  MessageKind kind;
  google::protobuf::Message* message = TakeMessage(in, slots, &kind);
  if (message == nullptr || client.dials.empty()) return;
  if (what < 240 && kind == MessageKind::kReply) Complete(client, slots.slot_Reply);
  if (what < 240 && kind == MessageKind::kKeepAliveReply) Complete(client, slots.slot_KeepAliveReply);
  if (what < 240 && kind == MessageKind::kCreateSessionReply) Complete(client, slots.slot_CreateSessionReply);
  WithType(kind, *message, [&](const auto& body) { client.Deliver(body); });
}

}  // namespace

void FuzzClient(std::string_view bytes) {
  Input in(bytes);
  client::ClientConfig config = client::DefaultConfig();
  const uint8_t how = in.Byte();
  config.cache_locks = (how & 1) != 0;
  config.cache_handles = (how & 2) != 0;
  client::Harness client(config);
  MessageSlots slots;
  while (!in.done()) Act(in, client, slots);
}

}  // namespace bramah::fuzz
