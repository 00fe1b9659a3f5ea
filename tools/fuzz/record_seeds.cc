// Writes the first inputs of every fuzz target, taken from a client and a replica that talk to each other, from random entries of a
// cell, and from plans of seeds: bazel run //tools/fuzz:record_seeds -- "$PWD/testdata/fuzz"
#include <openssl/crypto.h>
#include <openssl/x509.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/hash.h"
#include "core/cell/cell.h"
#include "core/cell/testing/step_client.h"
#include "core/client/testing/client_harness.h"
#include "core/entry/entry.h"
#include "core/replica/testing/lone_server.h"
#include "core/zk/testing/server_files.h"
#include "net_real/tls/new_certificate.h"
#include "net_real/tls/pem.h"
#include "sim/plan/plan.h"
#include "tools/fuzz/messages.h"

namespace bramah::fuzz {
namespace {

class Folder {
 public:
  Folder(const std::string& root, const std::string& target) : path_(std::filesystem::path(root) / target) {
    std::filesystem::create_directories(path_);
  }
  void Add(std::string_view bytes) {
    char name[24];
    std::snprintf(name, sizeof(name), "seed-%02d", ++files_);
    std::ofstream(path_ / name, std::ios::binary) << bytes;
  }

 private:
  std::filesystem::path path_;
  int files_ = 0;
};

v1::Command Call(v1::CommandKind kind, uint64_t handle = 0) {
  v1::Command call;
  call.set_kind(kind);
  call.set_handle(handle);
  return call;
}

v1::Command OpenCall(const std::string& path, uint32_t flags) {
  v1::Command call = Call(v1::OPEN);
  call.set_path(path);
  call.set_open_flags(v1::OPEN_WRITE | v1::OPEN_CHANGE_ACL | v1::OPEN_MAY_CREATE | flags);
  call.set_events(v1::EVENT_CONTENTS | v1::EVENT_CHILDREN | v1::EVENT_LOCK_REQUESTED);
  return call;
}

// A client and the only replica of its cell; notes what each would have to be told to get there again.
class Conversation {
 public:
  explicit Conversation(Folder& frames) : frames_(frames) {
    to_server_.Byte(0);  // one member
    to_client_.Byte(3);  // keeps locks and handles
  }

  CallId Do(const v1::Command& call) {
    to_client_.Byte(4).Bytes(call.SerializeAsString());
    const CallId id = client_.Call(call);
    if (!conn_) Connect();
    for (int round = 0; round < 4; ++round) Exchange();
    return id;
  }
  const v1::Outcome& AnswerTo(CallId call) { return client_.answers[call]; }
  void Wait(int ticks) {
    to_client_.Byte(0).Byte(static_cast<size_t>(ticks));
    to_server_.Byte(0).Byte(static_cast<size_t>(ticks));
    client_.Run(ticks * 50 * kMillisecond);
    server_.Run(ticks * 20 * kMillisecond);
    Exchange();
  }
  std::string State() const {
    std::string state;
    server_.view().cell->Save(&state);
    return state;
  }
  // What the client sent, in pieces of 8 bytes.
  std::string Stream() const {
    Output out;
    out.Byte(kClientSays).Byte(7).Byte(std::min<size_t>(streamed_, 31));
    return out.bytes() + stream_.bytes();
  }
  const std::string& to_server() const { return to_server_.bytes(); }
  const std::string& to_client() const { return to_client_.bytes(); }

 private:
  // As numbers of Sender.
  static constexpr char kStrangerSays = 0;
  static constexpr char kClientSays = 1;
  static constexpr char kReplicaSays = 2;

  void Connect() {
    const v1::Hello hello = client_.dials.back().hello;
    PutMessage(to_server_.Byte(2), hello);
    Frame(hello, kStrangerSays);
    conn_ = server_.Connect(hello);
    to_client_.Byte(2).Byte(1);
    client_.Accept(1, "local");
  }
  void Exchange() {
    for (; sent_ < client_.sent.size(); ++sent_) {
      const auto body = client_.sent[sent_].body;
#define BRAMAH_TELL(Type, number) \
  if (const auto* message = dynamic_cast<const v1::Type*>(body.get())) Tell(*message);
      BRAMAH_MESSAGES(BRAMAH_TELL)
#undef BRAMAH_TELL
    }
    Answer<v1::CreateSessionReply>();
    Answer<v1::Reply>();
    Answer<v1::KeepAliveReply>();
    Answer<v1::Ping>();
  }
  template <class M>
  void Tell(const M& message) {
    PutMessage(to_server_.Byte(8 + 4), message);
    Frame(message, kClientSays);
    server_.Send(conn_, message);
  }
  template <class M>
  void Answer() {
    for (const M& message : server_.Take<M>(conn_)) {
      PutMessage(to_client_.Byte(5), message);
      Frame(message, kReplicaSays);
      client_.Deliver(message);
    }
  }
  template <class M>
  void Frame(const M& message, char sender) {
    const std::string body = static_cast<char>(KindOf<M>::kKind) + message.SerializeAsString();
    frames_.Add(static_cast<char>(sender) + body);
    if (sender != kReplicaSays) stream_.Bytes(body);
    if (sender != kReplicaSays) ++streamed_;
  }

  Folder& frames_;
  static client::ClientConfig ConfigOfClient() {
    client::ClientConfig config = client::DefaultConfig();
    config.cell = "local";
    return config;
  }

  replica::LoneServer server_;
  client::Harness client_{ConfigOfClient()};
  ConnId conn_;
  size_t sent_ = 0;
  Output to_server_;
  Output to_client_;
  Output stream_;
  size_t streamed_ = 0;
};

v1::Command SetCall(uint64_t file, const std::string& contents) {
  v1::Command call = Call(v1::SET_CONTENTS, file);
  call.set_contents(contents);
  return call;
}

constexpr uint64_t kDirectory = 1;  // handles, as the library numbers them
constexpr uint64_t kFile = 2;

// A lock is held at the end; returns its sequencer.
std::string Begin(Conversation& talk) {
  talk.Do(Call(v1::OPEN_SESSION));
  talk.Do(OpenCall("/d", v1::OPEN_DIRECTORY));
  talk.Do(OpenCall("/d/f", 0));
  talk.Do(SetCall(kFile, "41"));
  v1::Command add = Call(v1::ADD, kFile);
  add.set_delta(1);
  talk.Do(add);
  v1::Command acquire = Call(v1::ACQUIRE, kFile);
  acquire.set_mode(v1::EXCLUSIVE);
  talk.Do(acquire);
  return talk.AnswerTo(talk.Do(Call(v1::GET_SEQUENCER, kFile))).sequencer();
}

void Finish(Conversation& talk) {
  for (const v1::CommandKind kind : {v1::GET_STAT, v1::GET_CONTENTS, v1::RELEASE}) talk.Do(Call(kind, kFile));
  talk.Do(Call(v1::READ_DIR, kDirectory));
  v1::Command acl = Call(v1::SET_ACL, kFile);
  acl.set_acl_write("everyone");
  talk.Do(acl);
  v1::Command batch = Call(v1::BATCH);
  *batch.add_guards() = Call(v1::GUARD, kFile);
  *batch.add_parts() = SetCall(kFile, "both");
  *batch.add_parts() = Call(v1::CREATE);
  batch.mutable_parts(1)->set_path("/d/g");
  batch.mutable_parts(1)->set_open_flags(v1::OPEN_MUST_CREATE);
  talk.Do(batch);
  talk.Wait(200);
  for (const v1::CommandKind kind : {v1::DELETE, v1::CLOSE, v1::END_SESSION}) talk.Do(Call(kind, kFile));
}

void WriteTexts(Folder& texts, const std::string& sequencer) {
  Output principal;
  principal.Bytes("ann");
  for (const std::string& line : {sequencer, std::string("/ls/local/a/b"), std::string("/a/b"), std::string("bob ann\n"),
                                  std::string("wal-0000000000000001"), std::string("/\xc3\xa4/\xf0\x9f\x94\x92")}) {
    texts.Add(principal.bytes() + line);
  }
}

// What other members send to one of three: votes, entries, digests and a snapshot.
void TellAMember(Folder& folder, const std::string& state) {
  Output out;
  out.Byte(1).Byte(1).Byte(2).Byte(1).Byte(3);
  constexpr size_t kFromSecond = 8 + 4;
  v1::VoteRequest vote;
  vote.set_term(2);
  vote.set_last_index(9);
  vote.set_last_term(1);
  vote.set_pre_vote(true);
  PutMessage(out.Byte(0).Byte(100).Byte(kFromSecond), vote);
  vote.set_pre_vote(false);
  PutMessage(out.Byte(kFromSecond), vote);
  v1::Configuration configuration;
  for (uint32_t id = 1; id <= 3; ++id) {
    configuration.add_members()->set_id(id);
    configuration.mutable_members(static_cast<int>(id) - 1)->set_endpoint("r" + std::to_string(id) + ":1");
  }
  configuration.set_election_min_ns(kSecond);
  configuration.set_rho_ppm(1'000);
  configuration.set_lease_ns(replica::kTestLease);
  configuration.set_incarnation(1);
  v1::Command epoch = Call(v1::NEW_EPOCH);
  epoch.set_nonce_high(1);
  epoch.set_path("local");
  v1::AppendRequest append;
  append.set_term(2);
  append.set_round(1);
  append.set_commit(2);
  const auto add = [&](raft::EntryKind kind, const std::string& payload) {
    append.add_entries(std::string(raft::Entry(Term(2), kSecond, kind, payload).bytes().view()));
  };
  add(raft::EntryKind::kConfiguration, configuration.SerializeAsString());
  add(raft::EntryKind::kCommand, epoch.SerializeAsString());
  PutMessage(out.Byte(kFromSecond), append);
  v1::SnapshotChunk chunk;
  chunk.set_term(2);
  chunk.set_round(2);
  chunk.set_last_index(50);
  chunk.set_last_term(2);
  chunk.set_cluster_time(kSecond);
  chunk.set_configuration(configuration.SerializeAsString());
  chunk.set_total(state.size());
  chunk.set_data(state);
  chunk.set_checksum(Hash64(state));
  PutMessage(out.Byte(kFromSecond), chunk);
  v1::StateDigest digest;
  digest.set_index(2);
  PutMessage(out.Byte(kFromSecond), digest);
  folder.Add(out.bytes());
}

// What random clients do to a cell; they call their sessions 0, 1 and 2.
void Live(Folder& commands) {
  for (uint64_t life = 1; life <= 12; ++life) {
    Output out;
    std::vector<cell::StepClient> clients(cell::kClients);
    const auto send = [&](size_t how, const v1::Command& command) { out.Byte(how).Bytes(command.SerializeAsString()); };
    for (size_t i = 0; i < clients.size(); ++i) {
      clients[i].session = i;
      send(0, clients[i].Begin(cell::Step(), i + 1));
    }
    for (uint64_t at = 0; at < 40; ++at) {
      const cell::Step step = cell::DrawStep(life * 1'000 + at);
      if (step.kind == v1::NONE || step.kind == v1::CREATE_SESSION || step.kind == v1::END_SESSION) continue;
      cell::StepClient& client = clients[static_cast<size_t>(step.client)];
      if (cell::UsesHandle(step) && client.open.empty()) send(0, client.New(cell::OpenFor(step), {}));
      send(static_cast<size_t>(std::max<int64_t>(step.seconds, 0)) * 2, client.New(step, {}));
    }
    commands.Add(out.bytes());
  }
}

// Directories as replicas leave them: new, with a log over two segments, with a snapshot, after a crash amid a write.
void Store(Folder& disks, const std::string& state) {
  constexpr size_t kIdentity = 0, kVote = 1, kSegment = 2, kBatch = 3, kRoll = 5, kSnapshot = 6, kDamage = 7;
  Output out;
  const auto batch = [&](size_t superseded, const std::vector<std::string>& entries) {
    out.Byte(kBatch + 8 * superseded).Byte(entries.size());
    for (const std::string& entry : entries) out.Byte(0).Bytes(entry);
  };
  out.Byte(kIdentity).Byte(kVote).Byte(1).Byte(1).Byte(1).Byte(100).Byte(kVote + 8).Byte(1).Byte(1).Byte(1).Byte(100);
  out.Byte(kSegment).Byte(0).Byte(1);
  disks.Add(out.bytes());
  batch(0, {"one", "two", "three"});
  batch(0, {std::string(1'000, 'l')});
  batch(2, {"another three", "four"});
  disks.Add(out.bytes());
  out.Byte(kRoll).Byte(0).Byte(0).Byte(kSegment).Byte(0).Byte(0);
  batch(0, {"five"});
  batch(0, {});
  disks.Add(out.bytes());
  const Output before = out;
  out.Byte(kDamage + 8 * 3).Byte(0).Byte(3).Bytes("torn");
  disks.Add(out.bytes());
  out = before;
  out.Byte(kSnapshot).Byte(3).Byte(1).Bytes("").Bytes(state);
  disks.Add(out.bytes());
}

void WritePlans(Folder& plans) {
  constexpr size_t kLargePlan = 8'000;
  for (const std::string& profile : sim::ProfileNames()) {
    sim::PlanOptions options;
    options.profile = profile;
    options.duration = 2 * kSecond;
    options.clients = 1;
    const auto plan = sim::MakePlan(1, options);
    const std::string text = plan.ok() ? sim::FormatPlan(*plan) : std::string();
    if (!text.empty() && text.size() < kLargePlan) plans.Add(text);
  }
}

// Of a principal whose name has bytes that a URI may not hold: as a file, and as a connection brings it.
void WriteCertificates(Folder& pem) {
  using std::chrono::system_clock;
  const net_real::Validity validity{system_clock::from_time_t(1'800'000'000), system_clock::from_time_t(1'900'000'000)};
  const net_real::KeyPtr key = net_real::NewKey();
  const net_real::X509Ptr authority = net_real::NewAuthority("demo", validity, key.get());
  const net_real::X509Ptr ann = net_real::NewCertificate({"demo", 0, "ann@b"}, validity, key.get(), authority.get(), key.get());
  pem.Add(net_real::PemOf(key.get()) + net_real::PemOf(ann.get()));
  unsigned char* bytes = nullptr;
  const int size = i2d_X509(ann.get(), &bytes);
  if (size > 0) pem.Add({reinterpret_cast<const char*>(bytes), static_cast<size_t>(size)});
  OPENSSL_free(bytes);
}

void WriteZooKeeperRequests(Folder& folder) {
  using zk::Jute;
  using zk::OpCode;
  const zk::Fields open = zk::OpenAcl(), end = Jute(-1, true, -1);
  Output all;
  for (const zk::Fields& request :
       {Jute(OpCode::kAuth, 0, "digest", "a:b"), Jute(OpCode::kAddWatch, "/", 1),
        Jute(OpCode::kCreateContainer, "/a", "", open, 4), Jute(OpCode::kCreate2, "/a/e", "x", zk::AclOf("auth", ""), 3),
        Jute(OpCode::kGetData, "/a", true), Jute(OpCode::kGetChildren2, "/a", true), Jute(OpCode::kExists, "/b", true),
        Jute(OpCode::kMulti, OpCode::kCreate, false, -1, "/b", "", open, 0, OpCode::kCheck, false, -1, "/b", 0, end),
        Jute(OpCode::kMultiRead, OpCode::kGetData, false, -1, "/b", false, end), Jute(OpCode::kSetData, "/b", "y", 0),
        Jute(OpCode::kSetAcl, "/b", zk::AclOf("ip", "127.0.0.0/8"), -1), Jute(OpCode::kGetAcl, "/b"),
        Jute(OpCode::kSetWatches2, int64_t{1}, 1, "/a", 1, "/c", 1, "/b", 1, "/a", 1, "/a"),
        Jute(OpCode::kRemoveWatches, "/a", 3), Jute(OpCode::kGetEphemerals, "/"), Jute(OpCode::kDelete, "/b", -1),
        Jute(OpCode::kWhoAmI), Jute(OpCode::kCloseSession)}) {
    all.Byte(0).Bytes(Jute(1, request).bytes).Byte(2);
  }
  folder.Add(all.Byte(4).Byte(4).Byte(4).bytes());
  folder.Add(Output().Byte(2).Byte(9).Bytes(zk::HandshakeFrame(1, "password")).Byte(17).Bytes("mntr").bytes());
}

void WriteZooKeeperFiles(Folder& folder) {
  using zk::Jute;
  using zk::OpCode;
  const auto zero = +[](std::string_view) { return uint32_t{0}; };
  const zk::Fields nodes =
      Jute(zk::Stored({.path = "/a", .children_made = 1, .acl = 1}), zk::Stored({.path = "/a/e", .owner = 7}));
  const zk::Fields create = Jute("/b", "x", zk::OpenAcl(), false, 2);
  folder.Add(Output().Byte(1).Bytes(zk::SnapshotFile(nodes, zk::AclOf("digest", "a:b"), zero)).bytes() + zk::LogHeader() +
             zk::LogRecord(2, OpCode::kMulti, Jute(1, OpCode::kCreate, create.bytes), zero) +
             zk::LogRecord(3, OpCode::kSetData, Jute("/b", "y", 1), zero) +
             zk::LogRecord(4, OpCode::kSetAcl, Jute("/b", zk::AclOf("ip", "10.0.0.1"), 1), zero) +
             zk::LogRecord(5, OpCode::kDelete, Jute("/b"), zero) +
             zk::LogRecord(6, OpCode::kCloseSession, Jute(1, "/a/e"), zero));
}

void WriteAll(const std::string& root) {
  Folder server(root, "server"), client(root, "client"), frames(root, "frames"), states(root, "state"), text(root, "text");
  Folder commands(root, "commands"), disk(root, "disk"), plans(root, "plans"), stream(root, "stream"), pem(root, "pem");
  Conversation talk(frames);
  const std::string sequencer = Begin(talk);
  server.Add(talk.to_server());
  client.Add(talk.to_client());
  states.Add(talk.State());
  Finish(talk);
  server.Add(talk.to_server());
  client.Add(talk.to_client());
  states.Add(talk.State());
  stream.Add(talk.Stream());
  TellAMember(server, talk.State());
  WriteTexts(text, sequencer);
  Live(commands);
  Store(disk, talk.State());
  WritePlans(plans);
  WriteCertificates(pem);
  Folder zookeeper(root, "zookeeper"), import(root, "import");
  WriteZooKeeperRequests(zookeeper);
  WriteZooKeeperFiles(import);
}

}  // namespace
}  // namespace bramah::fuzz

int main(int argc, char** argv) {
  if (argc != 2) {
    std::fprintf(stderr, "usage: record_seeds FOLDER\n");
    return 64;
  }
  bramah::fuzz::WriteAll(argv[1]);
}
