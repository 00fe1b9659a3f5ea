// `bramah dns` in the simulator: two servers follow a zone that two writers change and one member joins and leaves.
//
//   bazel run //cli/dns/testing:simulation -- run --seeds 0..1000
//
// Beside the checks of NameHistory: dns.size, a response over UDP fits or says that it is truncated; dns.member, a member's
// address is served exactly while it has joined, once faults have stopped; and then every answer becomes the latest.
#include "bramah/simulation.h"

#include <algorithm>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "bramah/batch.h"
#include "bramah/recipes.h"
#include "cli/dns/testing/history.h"
#include "cli/dns/testing/query.h"
#include "cli/dns/zone/response.h"
#include "cli/dns/zone_follower.h"

namespace bramah::dns {
namespace {

constexpr int kServers = 2;
constexpr int kWriters = 2;
constexpr char kTop[] = "/ls/local/dns";
constexpr char kMemberAddress[] = "10.255.0.1";
constexpr size_t kPlainUdpBytes = 512;
constexpr absl::Duration kStaleFor = ZoneFollower::kStaleForMin;

// Of one run.
struct Truth {
  NameHistory history;
  uint32_t addresses = 0;     // handed out
  bool top_exists = false;    // surely
  bool member_joins = false;  // it wants to be a member
};
Truth truth;

// Writer N has the file shop/webN, which also names a host two labels below, and the directory poolN with one file at a time.
std::string WebName(int writer) { return absl::StrCat("web", writer, ".shop"); }
std::string InnerName(int writer) { return "rack." + WebName(writer); }
std::string PoolName(int writer) { return absl::StrCat("pool", writer); }

std::string NewAddress() {
  const uint32_t number = ++truth.addresses;
  return absl::StrCat("10.", number >> 16, ".", number >> 8 & 255, ".", number & 255);
}

std::string AnswerText(std::vector<std::string> addresses) {
  std::sort(addresses.begin(), addresses.end());
  return absl::StrJoin(addresses, " ");
}

class Server : public SimulatedProcess {
 public:
  explicit Server(SimulatedHost& host)
      : host_(host),
        follower_(keeper_, {Name::FromText("demo.test").value_or(Name()), kTop, kStaleFor, [&host] { return host.Now(); },
                            [](const std::string&, const std::vector<BadLine>&) {}, std::bind_front(&Server::Probe, this)}) {
    Tick();
  }

  void Asked(uint64_t) override { Check(); }

  std::string Owes() const override {
    if (!truth.top_exists) return "";
    if (!follower_.usable()) return "dns.age: it still answers SERVFAIL";
    if ((Ask("members") == kMemberAddress) != truth.member_joins) return "dns.member: members is answered with " + Ask("members");
    return Judge(truth.history.Now());
  }

 private:
  void Tick() {
    moments_.emplace_back(host_.Now(), truth.history.Now());
    follower_.Tick();
    Check();
    host_.After(ZoneFollower::kTickEvery, [this] { Tick(); });
  }

  void Probe(Session& session, const std::string& directory, const ZoneFollower::Probed& done) {
    const auto probed = [this, done, alive = std::weak_ptr(alive_), sent_at = host_.Now()](const absl::StatusOr<Stat>& stat) {
      if (alive.expired()) return;
      if (stat.ok()) proven_at_ = std::exchange(provable_at_, std::max(provable_at_, sent_at));
      done(stat);
      CheckPremises();
    };
    ZoneFollower::Probe(session, directory, probed);
  }

  // A probe that succeeds proves freshness as of the one before it, or of the start of its session [L10].
  void CheckPremises() const {
    if (follower_.fresh_at() > proven_at_) host_.Broken("dns.age: it takes its zone for fresher than its probes prove");
    if (follower_.usable() && host_.Now() > proven_at_ + kStaleFor) host_.Broken("dns.age: it serves without a recent probe");
  }

  // The zone lags by a lease and a second at most, and is then served for kStaleFor [L10].
  void Check() {
    CheckPremises();
    longest_lease_ = std::max(longest_lease_, keeper_.status().lease);
    const absl::Duration oldest = host_.Now() - longest_lease_ - ZoneFollower::kTickEvery - kStaleFor;
    while (moments_.size() > 1 && moments_[1].first <= oldest) moments_.pop_front();
    if (const std::string wrong = Judge(moments_.front().second); !wrong.empty()) host_.Broken(wrong);
  }

  std::string Judge(NameHistory::Moment oldest) const {
    for (int writer = 1; writer <= kWriters; ++writer) {
      for (const std::string& name : {WebName(writer), InnerName(writer), PoolName(writer)}) {
        const std::string answer = Ask(name);
        // The addresses of a pool are in several files, of which each may lag by itself.
        for (const absl::string_view part : absl::StrSplit(answer, name == PoolName(writer) ? ' ' : '\n')) {
          std::string wrong = answer == "SERVFAIL" ? "" : truth.history.Judge(name, std::string(part), oldest);
          if (!wrong.empty()) return wrong;
        }
      }
    }
    return "";
  }

  // As a resolver without EDNS does.
  std::string Ask(const std::string& name) const {
    const std::string query = MakeQuery(name + ".demo.test", "A");
    const std::string datagram = Respond(follower_.zone(), follower_.usable(), query, Transport::kUdp);
    if (datagram.size() > kPlainUdpBytes) host_.Broken(absl::StrCat("dns.size: ", datagram.size(), " bytes over UDP for ", name));
    ParsedResponse response = ParseResponse(datagram);
    if (response.truncated) response = ParseResponse(Respond(follower_.zone(), follower_.usable(), query, Transport::kTcp));
    if (response.answers.empty()) return response.code == "NOERROR" ? "NODATA" : response.code;
    for (std::string& answer : response.answers) answer.erase(0, answer.rfind(' ') + 1);
    return AnswerText(response.answers);
  }

  SimulatedHost& host_;
  SessionKeeper keeper_ = *SessionKeeper::Start();
  absl::Duration proven_at_ = -absl::InfiniteDuration();
  absl::Duration provable_at_ = proven_at_;  // by the next probe
  const std::shared_ptr<char> alive_ = std::make_shared<char>();
  Subscription sessions_ = keeper_.FollowSession([this](const std::shared_ptr<Session>&) { provable_at_ = host_.Now(); });
  ZoneFollower follower_;
  std::deque<std::pair<absl::Duration, NameHistory::Moment>> moments_;  // by its clock
  absl::Duration longest_lease_;
};

class Writer : public SimulatedProcess {
 public:
  explicit Writer(int number) : number_(number) {}

  void Asked(uint64_t what) override {
    keeper_.GetSessionAsync().Then([this, what](const absl::StatusOr<std::shared_ptr<Session>>& session) {
      if (!session.ok()) return;
      what % 3 == 0 ? ReplacePoolMember(*session) : ChangeWeb(**session, what / 3 % 8);
    });
  }

 private:
  using Answers = std::vector<std::pair<std::string, std::string>>;  // by name

  // Returns what to call with the status of the change.
  static std::function<void(const absl::Status&)> Begin(const Answers& answers) {
    std::vector<std::pair<std::string, size_t>> changes;
    for (const auto& [name, answer] : answers) changes.emplace_back(name, truth.history.Begin(name, answer));
    return [changes](const absl::Status& status) {
      if (!status.ok()) return;
      truth.top_exists = true;
      for (const auto& [name, change] : changes) truth.history.Done(name, change);
    };
  }

  void ChangeWeb(Session& session, uint64_t how) const {
    const std::string path = absl::StrCat(kTop, "/shop/web", number_);
    if (how == 0)
      return session.RemoveAsync(path).Then(Begin({{WebName(number_), "NXDOMAIN"}, {InnerName(number_), "NXDOMAIN"}}));
    std::vector<std::string> addresses(how == 1 ? 31 : how == 2 ? 60 : 1);
    std::generate(addresses.begin(), addresses.end(), NewAddress);
    std::string contents = absl::StrCat("host.rack A 10.255.0.2\n@ A ", absl::StrJoin(addresses, "\n@ A "), "\n");
    if (how == 3) absl::StrAppend(&contents, WebName(number_ % kWriters + 1), ".demo.test. A 10.255.0.3\n");
    if (how == 4) contents += "@ A 10.255.0\n";
    const bool bad = how == 3 || how == 4;
    const auto done =
        Begin({{WebName(number_), bad ? "NODATA" : AnswerText(addresses)}, {InnerName(number_), bad ? "NXDOMAIN" : "NODATA"}});
    session.WriteAsync(path, contents, {.parents = true}).Then([done](const absl::StatusOr<uint64_t>& written) {
      done(written.status());
    });
  }

  // In one batch, so the pool is never empty. It fails if the pool has changed since it was listed.
  void ReplacePoolMember(const std::shared_ptr<Session>& session) const {
    const std::string name = PoolName(number_);
    const std::string pool = absl::StrCat(kTop, "/", name);
    session->ListAsync(pool).Then([session, name, pool](const absl::StatusOr<std::vector<Entry>>& members) {
      if (absl::IsNotFound(members.status())) return MakeDirectoriesAsync(*session, pool).Then(Begin({{name, "NODATA"}}));
      if (!members.ok()) return;
      const std::string address = NewAddress();
      const std::string file = members->empty() ? "+first" : "+" + address;
      Batch batch;
      if (!members->empty()) batch.Remove(pool + "/" + members->front().name);
      batch.Create(pool + "/" + file, "@ A " + address);
      batch.CommitAsync(*session).Then([done = Begin({{name, address}})](const auto& result) { done(result.status()); });
    });
  }

  const int number_;
  SessionKeeper keeper_ = *SessionKeeper::Start();
};

class Member : public SimulatedProcess {
 public:
  Member() { truth.member_joins = false; }

  void Asked(uint64_t what) override {
    if (what % 4 != 0) return;
    truth.member_joins = !joined_.has_value();
    if (joined_.has_value()) return joined_.reset();
    joined_ = keeper_.Join(absl::StrCat(kTop, "/members"), "+one", absl::StrCat("@ A ", kMemberAddress));
  }

 private:
  SessionKeeper keeper_ = *SessionKeeper::Start();
  std::optional<Subscription> joined_;
};

std::unique_ptr<SimulatedProcess> Start(SimulatedHost& host) {
  if (host.number() <= kServers) return std::make_unique<Server>(host);
  if (host.number() <= kServers + kWriters) return std::make_unique<Writer>(host.number() - kServers);
  return std::make_unique<Member>();
}

}  // namespace
}  // namespace bramah::dns

int main(int argc, char** argv) {
  namespace dns = bramah::dns;
  return bramah::Simulate(argc, argv,
                          {.processes = dns::kServers + dns::kWriters + 1,
                           .start = dns::Start,
                           .begin = [] { dns::truth = {}; },
                           .every = absl::Milliseconds(200)});
}
