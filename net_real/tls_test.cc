// Replicas and clients that prove who they are, over loopback.
#include <openssl/ssl.h>
#include <sys/stat.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "asio/buffer.hpp"
#include "asio/ip/tcp.hpp"
#include "asio/read.hpp"
#include "asio/write.hpp"
#include "gtest/gtest.h"
#include "core/wire/frame.h"
#include "net_real/base/endpoint.h"
#include "net_real/client.h"
#include "net_real/query/status.h"
#include "net_real/testing/authority.h"
#include "net_real/testing/external_ca.h"
#include "net_real/testing/real_cell.h"
#include "net_real/tls/certificate.h"
#include "net_real/tls/tls_context.h"
#include "net_real/tls/tls_directory.h"
#include "net_real/tls/tls_filter.h"

namespace bramah::net_real {
namespace {

void Write(const std::string& path, const std::string& text) { std::ofstream(path) << text; }

class TlsTest : public RealCell {
 protected:
  // A directory of somebody's certificate.
  std::string MakeDirectory(const TlsName& name, std::chrono::hours begins = -kDay, std::chrono::hours ends = kDay) {
    const std::string path = testing::TempDir() + "/tls-" + std::to_string(Now()) + "-" + std::to_string(++made_);
    std::filesystem::create_directory(path);
    Write(path + "/self.pem", authority_.Issue(name, begins, ends));
    Write(path + "/ca.pem", authority_.certificate());
    return path;
  }

  std::shared_ptr<TlsDirectory> Open(const std::string& path) {
    auto tls = std::make_shared<TlsDirectory>();
    const auto failure = tls->Open(path, {});
    EXPECT_FALSE(failure.has_value()) << failure->cause;
    return tls;
  }
  std::shared_ptr<TlsDirectory> Of(const std::string& principal) { return Open(MakeDirectory({"demo", 0, principal})); }

  void StartCell(uint32_t replicas, const std::string& mode = "require") {
    tls_ = Of("operator");
    Start(replicas, [&](ServerOptions& options) {
      options.cell = "demo";
      options.tls = MakeDirectory({"demo", options.id, ""});
      Write(options.tls + "/mode", mode);
      options.on_line = [this](const std::string& line) {
        const std::lock_guard lock(mutex_);
        lines_.push_back(line);
      };
    });
  }

  // What a client gets that opens a session, or why it was turned away by all.
  std::string Try(std::shared_ptr<TlsDirectory> tls, const std::string& principal = "") {
    ClientOptions options;
    options.endpoints = endpoints_;
    options.principal = principal;
    options.tls = std::move(tls);
    RealClient client(std::move(options));
    std::optional<v1::Code> code;
    v1::Command open;
    open.set_kind(v1::OPEN_SESSION);
    client.Start(open, [&code](const v1::Outcome& outcome) { code = outcome.code(); });
    const auto refused = [&] { return client.view().refusal != nullptr && client.view().refusal->times >= endpoints_.size(); };
    client.RunUntil([&] { return code.has_value() || refused(); }, Now() + kDeadline);
    if (!code.has_value()) return client.view().refusal == nullptr ? "nothing" : client.view().refusal->reason;
    client.EndSession(kDeadline);
    return v1::Code_Name(*code);
  }

  std::string Lines() {
    const std::lock_guard lock(mutex_);
    std::string all;
    for (const std::string& line : lines_) all += line + "\n";
    return all;
  }

  const TestAuthority authority_;
  std::mutex mutex_;
  std::vector<std::string> lines_;  // what the replicas said

 private:
  int made_ = 0;
};

TEST_F(TlsTest, ACellServesPrincipalsThatProveWhoTheyAre) {
  ASSERT_NO_FATAL_FAILURE(StartCell(3));
  EXPECT_EQ(Try(Of("ann")), "OK");
  for (const ReplicaStatus& status : AskStatus(endpoints_, kDeadline, tls_)) {
    ASSERT_TRUE(status.reachable) << status.refusal;
    EXPECT_EQ(status.reply.tls().mode(), "require");
    ASSERT_EQ(status.reply.tls().trusted_size(), 1);
    EXPECT_EQ(status.reply.tls().trusted(0).name(), "bramah://demo");
  }
}

TEST_F(TlsTest, WhoDoesNotHearsWhy) {
  ASSERT_NO_FATAL_FAILURE(StartCell(1));
  EXPECT_EQ(Try(nullptr, "ann"), "this replica accepts only encrypted connections; pass a certificate directory with --tls");
  const std::string expired = MakeDirectory({"demo", 0, "ann"}, -3 * kDay, -2 * kDay);
  EXPECT_EQ(TlsDirectory().Open(expired, {})->cause,
            expired + ": the certificate in self.pem has expired according to this machine's clock");
  const TestAuthority other;
  const std::string unknown = MakeDirectory({"demo", 0, "ann"});
  Write(unknown + "/self.pem", other.Issue({"demo", 0, "ann"}));
  Write(unknown + "/ca.pem", other.certificate() + authority_.certificate());
  EXPECT_EQ(Try(Open(unknown)), "the peer does not know the CA of this side's certificate; add that CA to its ca.pem");
  const TestAuthority tests("test");
  Write(unknown + "/self.pem", tests.Issue({"test", 0, "ann"}));
  Write(unknown + "/ca.pem", tests.certificate() + authority_.certificate());
  EXPECT_EQ(Try(Open(unknown)), "the peer's certificate belongs to another cell; use endpoints and certificates of one cell");
  EXPECT_NE(Lines().find("127.0.0.1 was rejected: the peer's certificate was issued by a CA that is not in ca.pem"),
            std::string::npos)
      << Lines();
}

TEST_F(TlsTest, AReplicaHasToBeTheOneOfItsCertificate) {
  const std::string second = MakeDirectory({"demo", 2, ""});
  EXPECT_EQ(TlsDirectory().Open(second, {"demo", 1})->cause,
            second + ": self.pem belongs to replica 2 of demo, not to replica 1 of demo");
  const std::string ann = MakeDirectory({"demo", 0, "ann"});
  EXPECT_EQ(TlsDirectory().Open(ann, {"demo", 1})->cause, ann + ": self.pem belongs to a principal, not to replica 1 of demo");
  EXPECT_EQ(TlsDirectory().Open(second, {})->cause,
            second + ": self.pem belongs to a replica, but a client needs a principal's certificate");
}

TEST_F(TlsTest, ADataDirectoryThatOthersMayEnterIsRefusedAndWithoutTlsWarnedOf) {
  ServerOptions options;
  options.cell = "demo";
  options.id = 1;
  options.members = {{1, "127.0.0.1:0"}};
  options.directory = MakeDirectory({"demo", 1, ""});
  options.on_line = [this](const std::string& line) { lines_.push_back(line); };
  chmod(options.directory.c_str(), 0750);
  EXPECT_FALSE(RealServer(options).Prepare().has_value());
  EXPECT_EQ(Lines().find("warning: other users can access data directory " + options.directory), 0u) << Lines();
  options.tls = options.directory;
  const auto refused = RealServer(options).Prepare();
  ASSERT_TRUE(refused.has_value());
  EXPECT_EQ(refused->code, "open_directory");
  chmod(options.directory.c_str(), 0700);
  EXPECT_FALSE(RealServer(options).Prepare().has_value());
  chmod(options.directory.c_str(), 02770);  // as Kubernetes leaves it for a pod's fsGroup
  EXPECT_FALSE(RealServer(options).Prepare().has_value());
  chmod(options.directory.c_str(), 02775);
  EXPECT_TRUE(RealServer(options).Prepare().has_value());
}

TEST_F(TlsTest, WhileBothAreTakenItIsKnownWhoComesInPlaintext) {
  ASSERT_NO_FATAL_FAILURE(StartCell(1, "accept"));
  EXPECT_EQ(Try(Of("ann")), "OK");
  ClientOptions options;
  options.endpoints = endpoints_;
  options.principal = "bob";
  RealClient client(std::move(options));
  v1::Command open;
  open.set_kind(v1::OPEN_SESSION);
  ASSERT_EQ(client.Call(open, kDeadline).code(), v1::OK);
  const v1::TlsState state = AskStatus(endpoints_, kDeadline, tls_).front().reply.tls();
  ASSERT_EQ(state.plaintext_size(), 1);
  EXPECT_EQ(state.plaintext(0).principal(), "bob");
  EXPECT_EQ(state.plaintext(0).connections(), 1u);
}

TEST_F(TlsTest, ACellGoesFromPlaintextToTlsOneReplicaAtATime) {
  tls_ = nullptr;
  Start(3, [](ServerOptions& options) { options.cell = "demo"; });
  for (uint32_t id = 1; id <= 3; ++id) {
    Stop(id);
    options(id).tls = MakeDirectory({"demo", id, ""});
    Write(options(id).tls + "/mode", id == 1 ? "dial" : "accept");  // plaintext and TLS on one port
    ASSERT_NO_FATAL_FAILURE(StartAgain(id));
    ASSERT_TRUE(Until([this] { return Master() != 0; }));
    EXPECT_EQ(Try(nullptr, "ann"), "OK");
  }
  EXPECT_EQ(Try(Of("ann")), "OK");
}

TEST_F(TlsTest, NothingGoesOnInPlaintextWhenTheModeForbidsIt) {
  ASSERT_NO_FATAL_FAILURE(StartCell(3, "accept"));
  ClientOptions bob;
  bob.endpoints = endpoints_;
  bob.principal = "bob";
  RealClient client(std::move(bob));
  v1::Command open;
  open.set_kind(v1::OPEN_SESSION);
  ASSERT_EQ(client.Call(open, kDeadline).code(), v1::OK);
  // Replicas, and clients, that are connected in plaintext.
  const auto in_plaintext = [this] {
    std::pair<uint64_t, uint64_t> count;
    for (const ReplicaStatus& status : AskStatus(endpoints_, kDeadline, tls_)) {
      for (const v1::PlaintextPeer& peer : status.reply.tls().plaintext()) {
        (peer.member() == 0 ? count.second : count.first) += peer.connections();
      }
    }
    return count;
  };
  const auto turn_to = [this](const std::string& mode) {
    for (uint32_t id = 1; id <= 3; ++id) Write(options(id).tls + "/mode", mode);
  };
  ASSERT_TRUE(Until([&] { return in_plaintext() == std::pair<uint64_t, uint64_t>(6, 1); }));
  turn_to("dial");
  EXPECT_TRUE(Until([&] { return in_plaintext() == std::pair<uint64_t, uint64_t>(0, 1); }));
  EXPECT_NE(Master(), 0u);
  turn_to("require");
  EXPECT_TRUE(Until([&] { return in_plaintext() == std::pair<uint64_t, uint64_t>(0, 0); }));
}

// As when the other process ends at that moment: who is told that his certificate is refused would give up.
TEST_F(TlsTest, AStreamThatEndsDuringTheHandshakeIsNoRefusal) {
  asio::ip::tcp::acceptor port(io_, {asio::ip::address_v4::loopback(), 0});
  std::thread ends([&port] { port.accept().close(); });
  const std::string endpoint = "127.0.0.1:" + std::to_string(port.local_endpoint().port());
  const ReplicaStatus status = AskStatus({endpoint}, kDeadline, Of("ann")).front();
  ends.join();
  EXPECT_FALSE(status.reachable);
  EXPECT_EQ(status.refusal, "");
}

// Peers that begin a handshake and say no more keep nobody else waiting, nor do those that say half a word.
TEST_F(TlsTest, HalfAHandshakeHoldsNobodyUp) {
  ASSERT_NO_FATAL_FAILURE(StartCell(1));
  std::vector<asio::ip::tcp::socket> halves;
  for (int i = 0; i < 200; ++i) {
    const std::string first = TlsFilter(tls_->current().context.get(), TlsFilter::End::kDials).Sealed();
    halves.emplace_back(io_).connect({asio::ip::address_v4::loopback(), ParseEndpoint(endpoints_[0])->port});
    asio::write(halves.back(), asio::buffer(first, i % 2 == 0 ? first.size() : 7));
  }
  EXPECT_EQ(Try(Of("ann")), "OK");
}

TEST_F(TlsTest, AHandshakeThatNeverBeginsIsClosed) {
  ASSERT_NO_FATAL_FAILURE(StartCell(1));
  asio::io_context io;
  asio::ip::tcp::socket silent(io);
  silent.connect({asio::ip::address_v4::loopback(), ParseEndpoint(endpoints_[0])->port});
  bool closed = false;
  silent.async_wait(asio::ip::tcp::socket::wait_read, [&closed](std::error_code) { closed = true; });
  io.run_for(std::chrono::nanoseconds(kDeadline));
  EXPECT_TRUE(closed);
}

TEST_F(TlsTest, AReplicaWithoutTlsIsToldFromOneThatIsDown) {
  ASSERT_NO_FATAL_FAILURE(Start(1, [](ServerOptions&) {}));
  const ReplicaStatus plain = AskStatus(endpoints_, kDeadline, Of("ann")).front();
  EXPECT_FALSE(plain.reachable);
  EXPECT_TRUE(plain.speaks_no_tls) << plain.refusal;
  Stop(1);
  EXPECT_FALSE(AskStatus(endpoints_, kDeadline, Of("ann")).front().speaks_no_tls);
}

// An external CA may issue client certificates that are valid for servers too.
TEST_F(TlsTest, AStatusQueryDoesNotTakeAUserForAReplica) {
  const ExternalCertificate root = ExternalCa("root", nullptr);
  const ExternalCertificate eve = ExternalLeaf("URI:bramah://demo/principal/eve", root);
  std::shared_ptr<SSL_CTX> context;
  ASSERT_EQ(MakeTlsContext({eve.KeyPem() + eve.Pem(), root.Pem() + authority_.certificate()}, &context), std::nullopt);
  asio::ip::tcp::acceptor port(io_, {asio::ip::address_v4::loopback(), 0});
  std::thread impostor([&] {
    asio::ip::tcp::socket socket = port.accept();
    TlsFilter filter(context.get(), TlsFilter::End::kAccepts);
    v1::Hello hello;
    hello.set_version(1);
    hello.set_role(v1::Hello::SERVER);
    hello.set_member(1);
    std::string frames;
    EncodeFrame(MessageKind::kHello, hello, &frames);
    EncodeFrame(MessageKind::kStatusReply, v1::StatusReply(), &frames);
    filter.Seal(frames);
    std::string input(4096, '\0');
    for (std::error_code closed; !closed;) {
      const size_t got = socket.read_some(asio::buffer(input), closed);
      filter.Open({input.data(), got}, [](std::string_view) { return true; });
      if (!closed) asio::write(socket, asio::buffer(filter.Sealed()), closed);
    }
  });
  const std::string ann = MakeDirectory({"demo", 0, "ann"});
  Write(ann + "/ca.pem", root.Pem() + authority_.certificate());
  const ReplicaStatus status = AskStatus({"127.0.0.1:" + std::to_string(port.local_endpoint().port())}, kDeadline, Open(ann))[0];
  impostor.join();
  EXPECT_FALSE(status.reachable);
  EXPECT_TRUE(status.refusal.starts_with("the peer's certificate does not match the replica")) << status.refusal;
}

// One cell for three cases, because each waits for the next check of the files.
TEST_F(TlsTest, WithdrawnTrustEndsOpenConnectionsOnBothSides) {
  const TestAuthority former;
  const std::string both = authority_.certificate() + former.certificate();
  const std::string self = authority_.Issue({"demo", 1, ""});
  tls_ = Of("operator");
  ASSERT_NO_FATAL_FAILURE(Start(1, [&](ServerOptions& options) {
    options.cell = "demo";
    options.lease = 2 * kSecond;
    options.keepalive_margin = kSecond;
    options.tls = MakeDirectory({"demo", 1, ""});
    Write(options.tls + "/self.pem", self);
    Write(options.tls + "/ca.pem", both);
  }));
  const std::string eve = MakeDirectory({"demo", 0, "eve"});
  Write(eve + "/self.pem", former.Issue({"demo", 0, "eve"}));
  Write(eve + "/ca.pem", both);
  const std::string bob = MakeDirectory({"demo", 0, "bob"});
  std::vector<std::unique_ptr<RealClient>> clients;
  for (const std::string& directory : {eve, bob, MakeDirectory({"demo", 0, "ann"})}) {
    ClientOptions options;
    options.endpoints = endpoints_;
    options.tls = Open(directory);
    v1::Command open;
    open.set_kind(v1::OPEN_SESSION);
    ASSERT_EQ(clients.emplace_back(std::make_unique<RealClient>(io_, std::move(options)))->Call(open, kDeadline).code(), v1::OK);
  }
  Write(options(1).tls + "/ca.pem", authority_.certificate());
  Write(bob + "/revoked", SerialOf(CertificatesOf(self).found.at(0).get()));
  const auto active = [&clients](size_t i) { return clients[i]->view().state == SessionState::kActive; };
  EXPECT_TRUE(Until([&] { return !active(0); })) << "the replica no longer trusts her CA";
  EXPECT_TRUE(Until([&] { return !active(1); })) << "he no longer trusts the replica";
  EXPECT_TRUE(Until([&] { return active(2); }));
}

TEST_F(TlsTest, AMasterWhoseCertificateHasExpiredHandsOverDuringTheGracePeriod) {
  tls_ = Of("operator");
  const auto configure = [&](ServerOptions& options) {
    options.cell = "demo";
    options.certificate_grace = std::chrono::days(7);
    options.tls = MakeDirectory({"demo", options.id, ""});
  };
  ASSERT_NO_FATAL_FAILURE(Start(3, configure));
  uint32_t expired = 0;
  ASSERT_TRUE(Until([&] { return (expired = Master()) != 0; }));
  Write(options(expired).tls + "/self.pem", authority_.Issue({"demo", expired, ""}, -2 * kDay, -kDay));
  EXPECT_TRUE(Until([&] {
    const uint32_t master = Master();
    return master != 0 && master != expired;
  }));
}

}  // namespace
}  // namespace bramah::net_real
