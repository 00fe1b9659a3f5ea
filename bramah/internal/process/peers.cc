#include "bramah/internal/process/peers.h"

#include <chrono>
#include <cstdlib>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "asio/post.hpp"
#include "bramah/internal/client/outcome_status.h"
#include "core/wire/frame.h"
#include "net_real/base/endpoint.h"

namespace bramah {
namespace {

// Stands in a handshake where a replica names its cell. No cell can have this name.
constexpr char kServiceHandshakeName[] = "a user's service";
constexpr size_t kAcceptedPeersMax = 4'096;
// Of the messages that wait for one peer, and of those that wait for this process.
constexpr size_t kQueuedMessageBytesMax = 4 * kMessageBytesMax;
constexpr size_t kBytesBesideMessage = 64;  // What the inbox keeps for a message, roughly.
// Timers and the session's renewals wait at most so long for a backlog of messages, and for one handler.
constexpr Duration kDeliveryTurn = kMillisecond;
// A connection ends if its peer takes nothing for so long. After an outage, a new one gets through sooner than TCP's retries.
constexpr Duration kPeerVanishesAfter = 10 * kSecond;
constexpr char kOnlyOneSideHasTls[] = "only one side uses TLS; give every process a ProcessOptions::tls_directory";

absl::Status StatusOfListening(const net_real::Failure& failure) {
  const char* remedy = "set ProcessOptions::listen to HOST:PORT, with an address of this machine";
  if (failure.code == "port_in_use") remedy = "stop the process that uses the port, or change ProcessOptions::listen";
  if (failure.code == "bad_configuration") remedy = "set ProcessOptions::tls_directory, or accept the risk with `plaintext`";
  return StatusWith(absl::StatusCode::kFailedPrecondition, failure.code, failure.cause, remedy);
}

}  // namespace

Peers::Peers(asio::io_context& io, const ProcessOptions* options, Hear hear)
    : io_(io),
      options_(options),
      hear_(std::move(hear)),
      handshakes_(io, net_real::Handshakes::Where::kHere),
      tls_timer_(io),
      listener_(io),
      links_(io, {.vanished = kPeerVanishesAfter}, this) {}

absl::Status Peers::Listen() {
  if (absl::Status status = OpenCertificates(); !status.ok()) return status;
  std::optional<net_real::Failure> failure = listener_.Bind(io_, options_->listen, tls_ != nullptr || options_->plaintext);
  if (!failure.has_value()) {
    failure = listener_.Listen(kAcceptedPeersMax, [this](asio::ip::tcp::socket socket, std::shared_ptr<void> place) {
      Accept(std::move(socket), std::move(place));
    });
  }
  return failure.has_value() ? StatusOfListening(*failure) : absl::OkStatus();
}

std::string Peers::endpoint() const { return net_real::FormatEndpoint({listener_.address().to_string(), listener_.port()}); }

// ---------------------------------------------------------------------------------------------------------------- certificates

absl::Status Peers::OpenCertificates() {
  const char* const variable = std::getenv("BRAMAH_TLS");
  const std::string path = options_->tls_directory.empty() && variable != nullptr ? variable : options_->tls_directory;
  if (path.empty()) return absl::OkStatus();
  tls_ = std::make_shared<net_real::TlsDirectory>();
  if (const std::optional<net_real::Failure> failure = tls_->Open(path, {.among_principals = true})) {
    return StatusWith(absl::StatusCode::kFailedPrecondition, failure->code, failure->cause, failure->remedy);
  }
  links_.Encrypt(net_real::EncryptionOf(tls_, &handshakes_));
  LookAtCertificates();
  return absl::OkStatus();
}

void Peers::LookAtCertificates() {
  if (const std::string news = tls_->Refresh(net_real::Now()); !news.empty()) options_->log(news);
  links_.DismissIf([this](const net_real::TlsIdentity* peer, bool /*dialled*/) { return ProblemOfCertificate(peer); });
  tls_timer_.expires_at(net_real::ToTimePoint(net_real::Now() + net_real::TlsDirectory::kLookEvery));
  tls_timer_.async_wait([this, alive = std::weak_ptr<char>(alive_)](std::error_code cancelled) {
    if (!cancelled && !alive.expired()) LookAtCertificates();
  });
}

std::string Peers::ProblemOfCertificate(const net_real::TlsIdentity* peer) const {
  if (tls_ == nullptr) return "";
  if (peer == nullptr) return kOnlyOneSideHasTls;
  const net_real::TlsSetup& setup = tls_->current();
  if (setup.Disowns(*peer) || peer->end < std::chrono::system_clock::now()) {
    return "the certificate of '" + peer->principal + "' has expired or is no longer trusted; issue another";
  }
  const bool is_listed = !peer->serves() && absl::c_linear_search(options_->other_principals, peer->principal);
  if (peer->principal == setup.self.principal || is_listed) return "";
  return absl::StrCat("'", setup.self.principal, "' does not talk to ",
                      peer->serves() ? "a replica or proxy" : "'" + peer->principal + "'",
                      "; give the processes one principal, or list theirs in ProcessOptions::other_principals");
}

// ----------------------------------------------------------------------------------------------------------------- connections

v1::Hello Peers::HelloFor(int to) const {
  v1::Hello hello;
  hello.set_cell(kServiceHandshakeName);
  // Servers may send each other large frames. A PEER would also give up on a receiver that is busy for two seconds.
  hello.set_role(v1::Hello::SERVER);
  hello.set_member(static_cast<uint32_t>(number()));
  hello.set_dialled(static_cast<uint32_t>(to));
  return hello;
}

void Peers::Accept(asio::ip::tcp::socket socket, std::shared_ptr<void> place) {
  if (tls_ == nullptr) return links_.Accept(std::move(socket), HelloFor(0), std::move(place));
  const auto secured = [this, place = std::move(place)](asio::ip::tcp::socket stream, net_real::Security security) {
    if (!security.fault.empty()) return LogOnce("refuses a connection", security.fault);
    links_.Accept(std::move(stream), HelloFor(0), place, std::move(security));
  };
  handshakes_.Accept(std::move(socket), tls_->current().context, secured);
}

std::string Peers::ProblemOfPeer(ConnId conn, const v1::Hello& hello) const {
  if (hello.cell() != kServiceHandshakeName) return "the other side is no process of a service; check the endpoint";
  return ProblemOfCertificate(links_.PeerOf(conn));
}

std::optional<v1::Farewell> Peers::OnGuest(ConnId conn, const v1::Hello& hello) {
  const std::string problem = ProblemOfPeer(conn, hello);
  if (problem.empty()) return std::nullopt;
  LogOnce("refuses a connection", problem);
  return net_real::Refusal(v1::CERTIFICATE_REFUSED, problem);
}

void Peers::OnUp(ConnId conn, const v1::Hello& hello) {
  const int said = static_cast<int>(hello.member());
  const auto [known, was_accepted] = processes_.try_emplace(conn, said);
  if (was_accepted) return;
  const int to = known->second;
  std::string problem = ProblemOfPeer(conn, hello);
  if (problem.empty() && said != to)
    problem = absl::StrCat("process ", said, " listens there; correct ProcessOptions::endpoint_of");
  if (!problem.empty()) {
    Complain(to, problem);
    return links_.Dismiss(conn, problem);
  }
  Route& route = routes_.at(to);
  route.is_up = true;
  links_.Queue(conn, std::exchange(route.waiting, {}));
  links_.FlushAll();
}

void Peers::OnDown(ConnId conn, CloseReason why) {
  const auto gone = processes_.extract(conn);
  if (gone.empty()) return;
  const auto route = routes_.find(gone.mapped());
  if (route == routes_.end() || route->second.conn != conn) return;
  routes_.erase(route);
  if (links_.refusal() != nullptr) {
    const std::string& reason = links_.refusal()->reason();
    Complain(gone.mapped(), reason == net_real::kPeerSpeaksNoTls ? kOnlyOneSideHasTls : reason);
  } else if (why == CloseReason::kUnreachable) {
    Complain(gone.mapped(), "it cannot be reached; start it, or check ProcessOptions::endpoint_of");
  }
}

void Peers::Complain(int to, const std::string& why) { LogOnce(absl::StrCat("cannot send to process ", to), why); }

void Peers::LogOnce(const std::string& subject, const std::string& line) {
  std::string& latest = logged_[subject];
  if (latest == line) return;
  latest = line;
  options_->log(subject + ": " + line);
}

void Peers::Later(void (Peers::*work)()) {
  asio::post(io_, [this, work, alive = std::weak_ptr<char>(alive_)] {
    if (!alive.expired()) (this->*work)();
  });
}

// -------------------------------------------------------------------------------------------------------------------- messages

void Peers::OnMessage(ConnId conn, const Message& message) {
  const int peer = processes_.at(conn);
  const auto* const farewell = message.As<v1::Farewell>();
  if (farewell != nullptr && farewell->code() == v1::CERTIFICATE_REFUSED) Complain(peer, farewell->reason());
  const auto* const sent = message.As<v1::ServiceMessage>();
  if (sent == nullptr) return;
  if (inbox_bytes_ + sent->contents().size() > kQueuedMessageBytesMax) {
    return LogOnce("drops messages", "they arrive faster than it handles them; let the senders wait for responses");
  }
  if (inbox_.empty()) Later(&Peers::Deliver);
  inbox_.emplace_back(peer, sent->contents());
  inbox_bytes_ += sent->contents().size() + kBytesBesideMessage;
}

void Peers::Deliver() {
  const Time until = net_real::Now() + kDeliveryTurn;
  do {
    const auto [from, message] = std::move(inbox_.front());
    inbox_.pop_front();
    inbox_bytes_ -= message.size() + kBytesBesideMessage;
    hear_(from, message);
  } while (!inbox_.empty() && net_real::Now() < until);
  if (!inbox_.empty()) Later(&Peers::Deliver);
}

Peers::Route* Peers::RouteTo(int to) {
  if (const auto known = routes_.find(to); known != routes_.end()) return &known->second;
  if (to < 1) {
    Complain(to, "there is none; number the processes from 1");
    return nullptr;
  }
  const std::string endpoint = options_->endpoint_of == nullptr ? "" : options_->endpoint_of(to);
  if (!net_real::ParseEndpoint(endpoint).has_value()) {
    Complain(to, "its endpoint is '" + endpoint + "'; let ProcessOptions::endpoint_of return HOST:PORT");
    return nullptr;
  }
  const ConnId conn(std::exchange(next_dialled_, next_dialled_ + 2));
  processes_.emplace(conn, to);
  links_.Dial(conn, endpoint, HelloFor(to));
  return &routes_.emplace(to, Route{conn}).first->second;
}

void Peers::Send(int to, std::string contents) {
  Route* const route = RouteTo(to);
  if (route == nullptr) return;
  if (route->waiting.size() + links_.unread(route->conn) + contents.size() > kQueuedMessageBytesMax) {
    return Complain(to, absl::StrCat(kQueuedMessageBytesMax >> 20, " MiB are waiting for it; send less at a time"));
  }
  v1::ServiceMessage message;
  message.set_contents(std::move(contents));
  if (!route->is_up) return EncodeFrame(MessageKind::kServiceMessage, message, &route->waiting);
  std::string frame;
  EncodeFrame(MessageKind::kServiceMessage, message, &frame);
  links_.Queue(route->conn, frame);
  if (!flushes_soon_) Later(&Peers::Flush);
  flushes_soon_ = true;
}

void Peers::Flush() {
  flushes_soon_ = false;
  links_.FlushAll();
}

}  // namespace bramah
