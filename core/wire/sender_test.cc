// What a frame may cost, by who sends it.
#include <gtest/gtest.h>

#include <string>
#include <string_view>

#include "core/wire/frame.h"
#include "core/wire/protobuf_log.h"
#include "core/wire/utf8.h"

namespace bramah {
namespace {

template <class M>
std::string FrameOf(const M& body) {
  std::string bytes;
  EncodeFrame(KindOf<M>::kKind, body, &bytes);
  return bytes;
}

FrameStatus StatusOf(std::string_view bytes, Sender sender) {
  MessageSlots slots;
  const FrameResult result = DecodeFrame(bytes, slots, sender);
  EXPECT_EQ(result.status == FrameStatus::kMalformed, !result.fault.empty());
  return result.status;
}

std::string HelloFrame(size_t principal) {
  v1::Hello hello;
  hello.set_principal(std::string(principal, 'p'));
  return FrameOf(hello);
}

std::string RequestFrame(size_t contents) {
  v1::Request request;
  request.mutable_command()->set_contents(std::string(contents, 'c'));
  return FrameOf(request);
}

// Parts that say nothing, two bytes each.
std::string PartsFrame(int parts) {
  v1::Request request;
  for (int i = 0; i < parts; ++i) request.mutable_command()->add_parts();
  return FrameOf(request);
}

TEST(Sender, AStrangerSaysHelloAndNothingElse) {
  EXPECT_EQ(StatusOf(HelloFrame(255), Sender::kStranger), FrameStatus::kComplete);
  EXPECT_EQ(StatusOf(HelloFrame(256), Sender::kStranger), FrameStatus::kMalformed);
  EXPECT_EQ(StatusOf(HelloFrame(256), Sender::kClient), FrameStatus::kComplete);
  EXPECT_EQ(StatusOf(RequestFrame(1), Sender::kStranger), FrameStatus::kMalformed);
}

TEST(Sender, WhatIsTooLongIsRefusedBeforeItHasCome) {
  const auto begins = [](std::string_view frame, size_t bytes, Sender sender) { return StatusOf(frame.substr(0, bytes), sender); };
  const std::string hello = HelloFrame(5'000);
  EXPECT_EQ(begins(hello, 3, Sender::kStranger), FrameStatus::kIncomplete);
  EXPECT_EQ(begins(hello, 4, Sender::kStranger), FrameStatus::kMalformed);
  EXPECT_EQ(begins(RequestFrame(1), 8, Sender::kStranger), FrameStatus::kIncomplete);
  EXPECT_EQ(begins(RequestFrame(1), 9, Sender::kStranger), FrameStatus::kMalformed);
  v1::StatusReply reply;
  reply.set_role(std::string(70'000, 'r'));
  EXPECT_EQ(begins(FrameOf(reply), 8, Sender::kClient), FrameStatus::kIncomplete);
  EXPECT_EQ(begins(FrameOf(reply), 9, Sender::kClient), FrameStatus::kMalformed);
  EXPECT_EQ(StatusOf(FrameOf(reply), Sender::kReplica), FrameStatus::kComplete);
}

TEST(Sender, LengthsEndWhereTheirBoundsSay) {
  const size_t around = RequestFrame(3 << 20).size() - kFrameHeaderBytes - (3 << 20);
  const auto of_length = [&](uint32_t length) { return RequestFrame(length - around); };
  EXPECT_EQ(StatusOf(of_length(kRequestLengthMax), Sender::kClient), FrameStatus::kComplete);
  EXPECT_EQ(StatusOf(of_length(kRequestLengthMax + 1), Sender::kClient), FrameStatus::kMalformed);
  EXPECT_EQ(StatusOf(of_length(kFrameLengthMax), Sender::kReplica), FrameStatus::kComplete);
  EXPECT_EQ(StatusOf(of_length(kFrameLengthMax + 1), Sender::kReplica), FrameStatus::kMalformed);
  EXPECT_EQ(StatusOf(of_length(kFrameLengthMax + 1), Sender::kLargeReplica), FrameStatus::kComplete);
  std::string length(4, '\0');
  length[3] = 4;  // 64 MiB
  EXPECT_EQ(StatusOf(length, Sender::kLargeReplica), FrameStatus::kIncomplete);
  length[0] = 1;
  EXPECT_EQ(StatusOf(length, Sender::kLargeReplica), FrameStatus::kMalformed);
}

TEST(Sender, AProxyMayRelayAWriteOfTheLargestFile) {
  v1::Relay relay;
  relay.set_channel(1);
  relay.mutable_request()->mutable_command()->set_contents(std::string(256 << 10, 'c'));
  EXPECT_EQ(StatusOf(FrameOf(relay), Sender::kClient), FrameStatus::kComplete);
}

TEST(Sender, AClientsMessageHoldsAThousandOthersAtMost) {
  EXPECT_EQ(StatusOf(PartsFrame(1'023), Sender::kClient), FrameStatus::kComplete);  // beside the command itself
  EXPECT_EQ(StatusOf(PartsFrame(1'024), Sender::kClient), FrameStatus::kMalformed);
  v1::Request nested;
  v1::Command* inner = nested.mutable_command();
  for (int i = 0; i < 20; ++i) inner = inner->add_guards();
  for (int i = 0; i < 1'010; ++i) inner->add_otherwise();
  EXPECT_EQ(StatusOf(FrameOf(nested), Sender::kClient), FrameStatus::kMalformed);
  v1::Request numbers;
  for (uint64_t i = 0; i < 65'000; ++i) numbers.mutable_command()->add_gives_up(1);
  EXPECT_EQ(StatusOf(FrameOf(numbers), Sender::kClient), FrameStatus::kComplete);
  for (uint64_t i = 0; i < 1'000; ++i) numbers.mutable_command()->add_gives_up(1);
  EXPECT_EQ(StatusOf(FrameOf(numbers), Sender::kClient), FrameStatus::kMalformed);
}

// Fields that nobody knows are kept, too.
TEST(Sender, UnknownFieldsCountAsWell) {
  v1::Request request;
  for (int i = 0; i < 1'025; ++i) request.GetReflection()->MutableUnknownFields(&request)->AddVarint(99, 1);
  EXPECT_EQ(StatusOf(FrameOf(request), Sender::kClient), FrameStatus::kMalformed);
  EXPECT_EQ(StatusOf(FrameOf(request), Sender::kReplica), FrameStatus::kComplete);
}

// The parser keeps a field with the wrong wire type as an unknown one.
TEST(Sender, FieldsWithTheWrongWireTypeCountAsUnknown) {
  const google::protobuf::Descriptor& type = *v1::Command::descriptor();
  for (int index = 0; index < type.field_count(); ++index) {
    v1::Request request;
    auto& fields = *v1::Command::GetReflection()->MutableUnknownFields(request.mutable_command());
    for (int i = 0; i < 1'025; ++i) fields.AddFixed32(type.field(index)->number(), 1);
    EXPECT_EQ(StatusOf(FrameOf(request), Sender::kClient), FrameStatus::kMalformed) << type.field(index)->name();
  }
}

TEST(Sender, ALengthBeyondTheFrameLeavesNoMemoryInTheSlots) {
  // A part of 48 MiB with an unknown field of 32 MiB, of which 32 bytes follow.
  std::string command;
  google::protobuf::UnknownFieldSet part;
  part.AddLengthDelimited(v1::Command::kPartsFieldNumber);
  ASSERT_TRUE(part.SerializeToString(&command));
  command.pop_back();
  command += "\x80\x80\x80\x18\xa2\x29\x80\x80\x80\x10" + std::string(32, 'x');
  v1::Request request;
  request.GetReflection()->MutableUnknownFields(&request)->AddLengthDelimited(v1::Request::kCommandFieldNumber, command);
  for (const Sender sender : {Sender::kClient, Sender::kReplica, Sender::kLargeReplica}) {
    MessageSlots slots;
    const size_t before = slots.KeptBytes();
    EXPECT_EQ(DecodeFrame(FrameOf(request), slots, sender).status, FrameStatus::kMalformed);
    EXPECT_EQ(slots.KeptBytes(), before);
  }
}

// The broken case is the same frame from somebody who is believed: each of its bytes takes more than a hundred.
TEST(Sender, RefusedFramesLeaveNoMemoryInTheSlots) {
  const std::string frame = PartsFrame(100'000);
  MessageSlots slots;
  const size_t before = slots.KeptBytes();
  EXPECT_EQ(DecodeFrame(frame, slots, Sender::kClient).status, FrameStatus::kMalformed);
  EXPECT_LT(slots.KeptBytes(), before + 1'000);
  EXPECT_EQ(DecodeFrame(frame, slots, Sender::kReplica).status, FrameStatus::kComplete);
  EXPECT_GT(slots.KeptBytes(), 100 * frame.size());
}

TEST(Sender, MemoryOfLargeMessagesIsGivenBackWithTheNextFrame) {
  MessageSlots slots;
  ASSERT_EQ(DecodeFrame(RequestFrame(3 << 20), slots, Sender::kClient).status, FrameStatus::kComplete);
  EXPECT_GT(slots.KeptBytes(), size_t{3} << 20);
  EXPECT_EQ(DecodeFrame("", slots, Sender::kClient).status, FrameStatus::kIncomplete);
  EXPECT_LT(slots.KeptBytes(), size_t{100} << 10);
}

// Each message is small, but each makes another part large.
TEST(Sender, MemoryOfManyMessagesDoesNotAddUp) {
  MessageSlots slots;
  for (int parts = 1; parts <= 500; ++parts) {
    v1::Request request;
    for (int i = 0; i < parts; ++i) request.mutable_command()->add_parts();
    request.mutable_command()->mutable_parts(parts - 1)->set_contents(std::string(20'000, 'c'));
    ASSERT_EQ(DecodeFrame(FrameOf(request), slots, Sender::kClient).status, FrameStatus::kComplete);
    ASSERT_LT(slots.KeptBytes(), 2 * MessageSlots::kKeptBytesMax);
  }
}

TEST(Sender, ABadTextInARequestBecomesABadName) {
  v1::Request request;
  request.set_id(7);
  request.mutable_command()->set_path("/a");
  request.mutable_command()->add_parts()->set_acl_read("b!");
  request.mutable_command()->set_contents("\xff");
  std::string bytes;
  {
    // Protocol Buffers writes what it would not read.
    const ProtobufLogSilencer quiet;
    request.mutable_command()->mutable_parts(0)->set_acl_read("b\xff");
    bytes = FrameOf(request);
  }
  MessageSlots slots;
  const FrameResult result = DecodeFrame(bytes, slots, Sender::kClient);
  ASSERT_EQ(result.status, FrameStatus::kComplete);
  const v1::Request& got = *result.message.As<v1::Request>();
  EXPECT_EQ(got.id(), 7u);
  EXPECT_EQ(got.command().path(), "/a");
  EXPECT_EQ(got.command().parts(0).acl_read(), std::string(2, '\0'));
  EXPECT_EQ(got.command().contents(), "\xff");
}

TEST(Utf8, IsCheckedAtEveryPositionOfALongText) {
  for (size_t size = 1; size <= 25; ++size) {
    for (size_t at = 0; at < size; ++at) {
      std::string text(size, 'a');
      text[at] = '\xc3';
      EXPECT_FALSE(IsUtf8(text)) << size << " " << at;
      EXPECT_TRUE(IsUtf8(text.insert(at + 1, "\xbc"))) << size << " " << at;
    }
  }
}

TEST(Utf8, IsWhatProtocolBuffersTakes) {
  const ProtobufLogSilencer quiet;
  constexpr unsigned char kEdges[] = {0x00, 0x7f, 0x80, 0x8f, 0x90, 0x9f, 0xa0, 0xbf, 0xc0, 0xff};
  int good = 0;
  v1::Farewell parsed;
  for (int lead = 0; lead < 256; ++lead) {
    for (int at = 0; at < 1'000; ++at) {
      const unsigned char bytes[] = {static_cast<unsigned char>(lead), kEdges[at / 100], kEdges[at / 10 % 10], kEdges[at % 10]};
      const std::string text(reinterpret_cast<const char*>(bytes), 4);
      const bool taken = parsed.ParseFromString(std::string("\x12\x04") + text);
      good += taken ? 1 : 0;
      ASSERT_EQ(IsUtf8(text), taken) << lead << " " << at;
    }
  }
  EXPECT_GT(good, 1'000);
}

}  // namespace
}  // namespace bramah
