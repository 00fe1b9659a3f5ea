// Load for etcd, by its gRPC interface. Methods are called by name, so that no stubs are needed. All on one thread.
#include <grpcpp/alarm.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/grpcpp.h>
#include <grpcpp/impl/codegen/proto_utils.h>  // how messages are read and written

#include <chrono>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "tools/peers/etcd.pb.h"
#include "tools/peers/load.h"

namespace peers {
namespace {

using Channel = std::shared_ptr<grpc::Channel>;

constexpr std::chrono::seconds kPatience(30);  // also with a cluster that has just been started
constexpr int64_t kLeaseSeconds = 3'600;       // longer than anybody measures, so that it need not be renewed

grpc::CompletionQueue queue;

// What waits in the queue.
class Step {
 public:
  virtual ~Step() = default;
  virtual void Done(bool ok) = 0;
};

void RunUntil(const std::function<bool()>& done) {
  while (!done()) {
    void* step = nullptr;
    bool ok = false;
    queue.Next(&step, &ok);
    static_cast<Step*>(step)->Done(ok);
  }
}

Channel Connect(const std::string& endpoint) {
  grpc::ChannelArguments arguments;
  arguments.SetInt(GRPC_ARG_USE_LOCAL_SUBCHANNEL_POOL, 1);  // otherwise all channels share a connection
  arguments.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
  return grpc::CreateCustomChannel(endpoint, grpc::InsecureChannelCredentials(), arguments);
}

template <class Request, class Response>
class Call : public Step {
 public:
  using Answer = std::function<void(const grpc::Status&, const Response&)>;

  Call(const Channel& channel, const std::string& method, const Request& request, std::chrono::seconds timeout, Answer answer)
      : answer_(std::move(answer)) {
    context_.set_wait_for_ready(true);
    context_.set_deadline(std::chrono::system_clock::now() + timeout);
    reader_ = grpc::TemplatedGenericStub<Request, Response>(channel).PrepareUnaryCall(&context_, method, request, &queue);
    reader_->StartCall();
    reader_->Finish(&response_, &status_, this);
  }

 private:
  void Done(bool) override {
    const std::unique_ptr<Call> self(this);
    answer_(status_, response_);
  }

  grpc::ClientContext context_;
  grpc::Status status_;
  Response response_;
  std::unique_ptr<grpc::ClientAsyncResponseReader<Response>> reader_;
  Answer answer_;
};

// Calls, and tells `answer` of success; there is no going on after an error.
template <class Response, class Request>
void Start(const Channel& channel, const std::string& method, const Request& request,
           std::function<void(const Response&)> answer) {
  const auto check = [method, answer = std::move(answer)](const grpc::Status& status, const Response& response) {
    if (!status.ok()) Fail(method + ": " + status.error_message());
    answer(response);
  };
  new Call<Request, Response>(channel, method, request, kPatience, check);  // deletes itself
}

std::string FindLeader(const std::vector<std::string>& endpoints) {
  const Clock::time_point deadline = Clock::now() + kPatience;
  while (Clock::now() < deadline) {
    for (const std::string& endpoint : endpoints) {
      bool answered = false;
      bool leads = false;
      // A channel that has failed to connect takes its time before it tries again; a new one does not.
      new Call<StatusRequest, StatusResponse>(
          Connect(endpoint), "/etcdserverpb.Maintenance/Status", StatusRequest(), std::chrono::seconds(1),
          [&](const grpc::Status& status, const StatusResponse& response) {
            answered = true;
            leads = status.ok() && response.leader() != 0 && response.leader() == response.header().member_id();
          });
      RunUntil([&] { return answered; });
      if (leads) return endpoint;
    }
  }
  Fail("no endpoint led within " + std::to_string(kPatience.count()) + " s");
}

// Tells of each change to a key.
class Watch : public Step {
 public:
  Watch(const Channel& channel, const std::string& key, std::function<void()> changed) : changed_(std::move(changed)) {
    request_.mutable_create()->set_key(key);
    stream_ = grpc::TemplatedGenericStub<WatchRequest, WatchResponse>(channel).PrepareCall(&context_, "/etcdserverpb.Watch/Watch",
                                                                                          &queue);
    stream_->StartCall(this);
    RunUntil([this] { return steps_ == 3; });
  }

 private:
  // The call is started, the request is written, the watch is confirmed; from then on there are events.
  void Done(bool ok) override {
    if (!ok) Fail("the watch ended");
    ++steps_;
    if (steps_ == 1) return stream_->Write(request_, this);
    if (response_.events_size() > 0) changed_();
    stream_->Read(&response_, this);
  }

  int steps_ = 0;
  grpc::ClientContext context_;
  WatchRequest request_;
  WatchResponse response_;
  std::unique_ptr<grpc::ClientAsyncReaderWriter<WatchRequest, WatchResponse>> stream_;
  std::function<void()> changed_;
};

// A lease on a connection of its own. Like etcd's Go client, it renews after a third of the lease, and retries after half a second.
class KeptLease : public Step {
 public:
  KeptLease(const std::vector<std::string>& endpoints, size_t first) : endpoints_(endpoints), next_(first) {
    ConnectNext();
    LeaseGrantRequest grant;
    grant.set_ttl_seconds(kSessionLease.count());
    Start<LeaseGrantResponse>(channel_, "/etcdserverpb.Lease/LeaseGrant", grant,
                              [this](const LeaseGrantResponse& response) { request_.set_id(response.id()); });
    RunUntil([this] { return request_.id() != 0; });
    RenewAfter(kSessionLease / 3);
  }

  bool lost() const { return Clock::now() - renewed_ > kSessionLease; }

 private:
  void ConnectNext() { channel_ = Connect(endpoints_[next_++ % endpoints_.size()]); }
  void RenewAfter(std::chrono::milliseconds pause) { alarm_.Set(&queue, std::chrono::system_clock::now() + pause, this); }

  void Done(bool /*ok*/) override {
    const auto answer = [this](const grpc::Status& status, const LeaseKeepAliveResponse& response) {
      if (response.ttl_seconds() > 0) renewed_ = Clock::now();
      if (!status.ok()) ConnectNext();
      RenewAfter(status.ok() ? kSessionLease / 3 : std::chrono::milliseconds(500));
    };
    new Call<LeaseKeepAliveRequest, LeaseKeepAliveResponse>(channel_, "/etcdserverpb.Lease/LeaseKeepAlive", request_,
                                                            std::chrono::seconds(2), answer);
  }

  const std::vector<std::string>& endpoints_;
  size_t next_;
  Channel channel_;
  grpc::Alarm alarm_;
  LeaseKeepAliveRequest request_;
  Clock::time_point renewed_ = Clock::now();
};

class Load {
 public:
  explicit Load(const Options& options) : options_(options), leader_(FindLeader(options.endpoints)) {
    for (size_t i = 0; i < options.connections(); ++i) channels_.push_back(Connect(leader_));
  }

  void Puts() {
    lanes_.Measure(options_.in_flight, options_.duration, [this](size_t lane, size_t number) { Put(lane, Key(number)); });
    Finish();
  }

  void Reads(bool with_puts = false) {
    lanes_.Prepare(options_.in_flight, kKeys, [this](size_t lane, size_t number) { Put(lane, Key(number)); });
    RunUntil([this] { return lanes_.done(); });
    lanes_.Measure(options_.in_flight, options_.duration, [this, with_puts](size_t lane, size_t number) {
      if (with_puts && number % kCallsPerPut == 0) return Put(lane, Key(number));
      RangeRequest request;
      request.set_key(Key(number));
      Start<RangeResponse>(channel(lane), "/etcdserverpb.KV/Range", request, [this, lane](const RangeResponse& response) {
        if (response.count() != 1) Fail("a key is missing");
        lanes_.End(lane);
      });
    });
    Finish();
  }

  // etcd has a service for locks; who waits in it is woken by the server.
  void HandOvers() {
    std::vector<int64_t> leases(options_.in_flight);
    lanes_.Prepare(leases.size(), leases.size(), [&](size_t lane, size_t number) {
      LeaseGrantRequest request;
      request.set_ttl_seconds(kLeaseSeconds);
      Start<LeaseGrantResponse>(channel(lane), "/etcdserverpb.Lease/LeaseGrant", request,
                                [&, lane, number](const LeaseGrantResponse& response) {
                                  leases[number] = response.id();
                                  lanes_.End(lane);
                                });
    });
    RunUntil([this] { return lanes_.done(); });
    lanes_.Measure(leases.size(), options_.duration, [&](size_t lane, size_t) {
      LockRequest request;
      request.set_name("lock");
      request.set_lease(leases[lane]);
      Start<LockResponse>(channel(lane), "/v3lockpb.Lock/Lock", request, [this, lane](const LockResponse& response) {
        UnlockRequest unlock;
        unlock.set_key(response.key());
        Start<UnlockResponse>(channel(lane), "/v3lockpb.Lock/Unlock", unlock, [this, lane](const auto&) { lanes_.End(lane); });
      });
    });
    Finish();
  }

  void Events() {
    const Watch watch(Connect(leader_), "watched", [this] { lanes_.End(0); });
    lanes_.Measure(1, options_.duration, [this](size_t, size_t) {
      PutRequest request;
      request.set_key("watched");
      request.set_value(kContents);
      Start<PutResponse>(channel(0), "/etcdserverpb.KV/Put", request, [](const auto&) {});
    });
    Finish();
  }

  // A blocking call of gRPC polls on its caller's thread, as Reads does.
  void Other() {
    if (options_.workload == "mixed" || options_.workload == "fleet") return Reads(/*with_puts=*/true);
    if (options_.workload == "blocking-reads") return Reads();
    if (options_.workload == "sessions") return Sessions();
    Fail("there is no workload " + options_.workload);
  }

 private:
  void Sessions() {
    std::deque<KeptLease> fleet;
    while (fleet.size() < options_.in_flight) fleet.emplace_back(options_.endpoints, fleet.size());
    options_.Kill(leader_);
    const Clock::time_point end = Clock::now() + kSessionsWatched;
    RunUntil([end] { return Clock::now() >= end; });
    std::printf("{\"errors\": %td}\n", std::count_if(fleet.begin(), fleet.end(), [](const auto& lease) { return lease.lost(); }));
  }

  static std::string Key(size_t number) { return "key-" + std::to_string(number % kKeys); }
  const Channel& channel(size_t lane) const { return channels_[lane % channels_.size()]; }

  void Put(size_t lane, const std::string& key) {
    PutRequest request;
    request.set_key(key);
    request.set_value(kContents);
    Start<PutResponse>(channel(lane), "/etcdserverpb.KV/Put", request, [this, lane](const auto&) { lanes_.End(lane); });
  }

  void Finish() {
    RunUntil([this] { return lanes_.done(); });
    lanes_.Print();
  }

  const Options& options_;
  const std::string leader_;
  std::vector<Channel> channels_;
  Lanes lanes_;
};

}  // namespace
}  // namespace peers

int main(int argc, char** argv) { peers::RunLoad<peers::Load>(argc, argv); }
