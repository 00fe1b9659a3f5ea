#include "cli/znode/znode_reader.h"

#include <algorithm>
#include <chrono>
#include <thread>
#include <utility>

#include "cli/client/cell_survey.h"
#include "cli/client/library.h"
#include "cli/znode/zookeeper_ports.h"
#include "net_real/base/clock.h"
#include "net_real/query/status.h"

namespace bramah::cli {
namespace {

constexpr size_t kZnodeReadsInFlight = 256;
constexpr int32_t kZnodeSessionTimeoutMs = 10'000;  // a killed command leaves its session for so long
constexpr Duration kZnodePatienceMin = kSecond;
constexpr Duration kZnodePatienceMax = 8 * kSecond;
constexpr Duration kZnodeRetryDelay = 100 * kMillisecond;

// An xid need only differ from those of the other requests in flight.
int32_t XidOfRequest(size_t index) { return static_cast<int32_t>(index % kZnodeReadsInFlight) + 1; }

Failure MalformedZkResponse() {
  return {net_real::kExitUnavailable, "unavailable", "the server's response is not valid in ZooKeeper's protocol",
          "check the address of the ZooKeeper port"};
}

}  // namespace

ZnodeReader::ZnodeReader(const Context& context, std::vector<std::string> ports, std::vector<std::string> digests)
    : context_(context), ports_(std::move(ports)), digests_(std::move(digests)), patience_(kZnodePatienceMin) {}

ZnodeReader::~ZnodeReader() {
  if (connection_ == nullptr) return;
  connection_->Send(EncodeZkRequest(1, {zk::OpCode::kCloseSession, ""}));
  std::string ignored;  // without a response, the session expires
  connection_->Receive(net_real::Now() + context_.timeout, 2 * patience_, &ignored);
}

std::optional<Failure> ZnodeReader::Read(const std::vector<ZkRequest>& requests, std::vector<ZkResponse>* responses) {
  responses->clear();
  deadline_ = net_real::Now() + context_.timeout;
  std::optional<Failure> earlier;
  while (true) {
    std::optional<Failure> failure = connection_ == nullptr ? Connect() : std::nullopt;
    if (!failure.has_value()) failure = Pipeline(requests, responses);
    if (!failure.has_value()) return std::nullopt;
    connection_ = nullptr;
    if (failure->code != "unavailable") return failure;
    const Duration left = deadline_ - net_real::Now();
    if (left <= 0 && earlier.has_value()) return earlier;  // the deadline cut this attempt short, which hides the cause
    if (left <= kZnodeRetryDelay) return failure;
    earlier = std::move(failure);
    patience_ = std::min(patience_ + patience_ / 8, kZnodePatienceMax);
    std::this_thread::sleep_for(std::chrono::nanoseconds(kZnodeRetryDelay));
  }
}

std::optional<Failure> ZnodeReader::Connect() {
  std::vector<std::string> ports = ports_;
  if (ports.empty()) {
    if (auto failure = FindPorts(&ports)) return failure;
  }
  std::optional<Failure> first;
  for (const std::string& port : ports) {
    std::optional<Failure> failure = OpenSessionAt(port);
    if (!failure.has_value()) return Authenticate();
    if (!first.has_value()) first = std::move(failure);
  }
  return first;
}

// A replica that hangs delays the survey by its whole patience, so that is short.
std::optional<Failure> ZnodeReader::FindPorts(std::vector<std::string>* ports) const {
  const CellSurvey survey = SurveyCell(context_.endpoints, [this](const std::vector<std::string>& endpoints) {
    const Duration patience = std::min(patience_, deadline_ - net_real::Now()) / 2;
    return net_real::AskStatus(endpoints, patience, context_.tls, context_.principal);
  });
  if (auto failure = JudgeListed(context_, "local", survey.status.cell, survey.status.cell_id)) return failure;
  return FindZooKeeperPorts(survey, ports);
}

std::optional<Failure> ZnodeReader::OpenSessionAt(const std::string& port) {
  const bool resumes = session_.id != 0;
  connection_ = std::make_unique<net_real::ZkConnection>();
  if (auto failure = connection_->Open(port, context_.tls.get(), std::min(deadline_, net_real::Now() + patience_)))
    return failure;
  connection_->Send(EncodeZkHandshake(session_, kZnodeSessionTimeoutMs));
  std::string frame;
  if (auto failure = connection_->Receive(deadline_, patience_, &frame)) return failure;
  const std::optional<ZkSessionKey> granted = DecodeZkHandshake(frame);
  if (!granted.has_value() || (granted->id == 0 && !resumes)) return MalformedZkResponse();
  session_ = *granted;
  return session_.id == 0 ? OpenSessionAt(port) : std::nullopt;  // it has expired, and any other will do
}

std::optional<Failure> ZnodeReader::Authenticate() {
  for (const std::string& digest : digests_) {
    connection_->Send(EncodeZkRequest(1, {zk::OpCode::kAuth, digest}));
    ZkResponse response;
    if (auto failure = ReceiveResponse(1, zk::OpCode::kAuth, &response)) return failure;
    if (!response.Is(zk::Error::kOk))
      return Failure{net_real::kExitPermission, "permission_denied", "the cell rejected --digest", "list at most 30 users in it"};
  }
  return std::nullopt;
}

std::optional<Failure> ZnodeReader::Pipeline(const std::vector<ZkRequest>& requests, std::vector<ZkResponse>* responses) {
  for (size_t sent = responses->size(); responses->size() < requests.size();) {
    const size_t next = responses->size();
    for (; sent < std::min(requests.size(), next + kZnodeReadsInFlight); ++sent)
      connection_->Send(EncodeZkRequest(XidOfRequest(sent), requests[sent]));
    ZkResponse response;
    if (auto failure = ReceiveResponse(XidOfRequest(next), requests[next].op, &response)) return failure;
    responses->push_back(std::move(response));
    deadline_ = net_real::Now() + context_.timeout;
  }
  return std::nullopt;
}

std::optional<Failure> ZnodeReader::ReceiveResponse(int32_t xid, zk::OpCode op, ZkResponse* response) {
  std::string frame;
  if (auto failure = connection_->Receive(deadline_, 3 * patience_, &frame)) return failure;
  std::optional<ZkResponse> decoded = DecodeZkResponse(xid, op, frame);
  if (!decoded.has_value()) return MalformedZkResponse();
  *response = *std::move(decoded);
  return std::nullopt;
}

}  // namespace bramah::cli
