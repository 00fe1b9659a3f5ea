#include "lab/programs/dns.h"

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "bramah/batch.h"
#include "bramah/recipes.h"
#include "lab/programs/dns_checker.h"
#include "services/dns/zone/query.h"
#include "services/dns/zone/response.h"
#include "services/dns/zone_follower.h"

namespace bramah::programs {
namespace {

using dns::ZoneFollower;

// Writer N has the file shop/webN, which also names a host two labels below, and the directory poolN with one file at a time.
// The ACL of the file `secret` changes.
constexpr char kZone[] = "/ls/local/dns";
constexpr absl::Duration kStaleFor = ZoneFollower::kStaleForMin;
constexpr absl::Duration kRecheckAcls = absl::Seconds(3);

class DnsServer : public Program {
 public:
  explicit DnsServer(const Setting& setting) : Program(setting) {
    Every(ZoneFollower::kTickEvery, [this] {
      ticks_.push_back({host_.Now(), world_.now(), history().moment()});
      follower_.Tick();
      const absl::Status why = follower_.status();
      if (why != told_ && !why.ok()) host_.Tell(absl::StrCat("cannot follow: ", why.message()));
      told_ = why;
      Check();
    });
  }

  void Asked(uint64_t /*what*/) override { Check(); }

 private:
  size_t HandlesMax() const override { return HandlesFor("/dns"); }

  // The server needs two probes to trust the zone again.
  void FindWaits() override {
    AllowAfterAclChange("/dns", kRecheckAcls + ZoneFollower::kTickEvery);
    const bool was_usable = usable_;
    usable_ = follower_.usable();
    if (was_usable && !usable_) Allow(4 * ZoneFollower::kTickEvery);
  }

  std::string OwnUnfinishedWork() const override {
    if (history().Now("/dns").instance == 0) return "";
    if (!follower_.usable()) return Await("dns.age", false, "it still answers SERVFAIL");
    const sim::NodeState& secret = history().Now("/dns/secret");
    std::string wrong = checker_.FindWrongAnswer(std::bind_front(&DnsServer::Ask, this), history().moment());
    if (!awaits_acls_ && Ask("secret") != (secret.read_acl == kEveryone ? AddressesIn(secret) : "NXDOMAIN"))
      wrong = "it does not follow an ACL";
    if (!wrong.empty()) return Await("dns.age", false, wrong);
    const std::string members = Ask("members");
    return Await("dns.member", checker_.ListsLiveMembers(members), "members is answered with " + members);
  }

  struct Tick {
    absl::Duration local;  // by the server's clock
    Time real;
    uint64_t moment;  // of the history
  };

  // A probe that succeeds proves freshness as of the one before it, or of the start of its session [L10].
  void Probe(Session& session, const std::string& directory, const ZoneFollower::Probed& done) {
    ZoneFollower::Probe(session, directory, [this, done, sent_at = host_.Now()](const absl::StatusOr<Stat>& stat) {
      if (stat.ok()) proven_at_ = std::exchange(provable_at_, std::max(provable_at_, sent_at));
      if (!stat.ok() || (!follower_.usable() && !follower_.status().ok())) Allow(4 * ZoneFollower::kTickEvery);
      done(stat);
      Expect(world_, "dns.age", follower_.fresh_at() <= proven_at_, "a server takes its zone for fresher than its probes prove");
      Check();
    });
  }

  // The zone lags by a lease and a second at most, and is then served for kStaleFor [L10].
  void Check() {
    longest_lease_ = std::max(longest_lease_, keeper_.status().lease);
    if (!follower_.usable())
      return Expect(world_, "dns.age", Ask("pool0") == "SERVFAIL", "a server answers from an outdated zone");
    Expect(world_, "dns.age", host_.Now() <= proven_at_ + kStaleFor, program_.client() + " serves without a recent probe");
    const absl::Duration oldest = host_.Now() - longest_lease_ - ZoneFollower::kTickEvery - kStaleFor;
    while (ticks_.size() > 1 && ticks_[1].local <= oldest) ticks_.pop_front();
    checker_.CheckAnswers(std::bind_front(&DnsServer::Ask, this), ticks_.front().moment, ticks_.front().real);
  }

  // As a resolver without EDNS does.
  std::string Ask(const std::string& name) const {
    const std::string query = dns::MakeQuery(name + ".demo.test", "A");
    const std::string datagram = Respond(follower_.zone(), follower_.usable(), query, dns::Transport::kUdp);
    checker_.CheckSize(name, datagram);
    const dns::ParsedResponse& response = Parsed(datagram).truncated
                                              ? Parsed(Respond(follower_.zone(), follower_.usable(), query, dns::Transport::kTcp))
                                              : Parsed(datagram);
    if (response.answers.empty()) return response.code == "NOERROR" ? "NODATA" : response.code;
    std::set<std::string> addresses;
    for (const std::string& answer : response.answers) addresses.insert(answer.substr(answer.rfind(' ') + 1));
    return absl::StrJoin(addresses, " ");
  }

  // Most responses repeat an earlier one, and parsing is the dearest part of a check.
  const dns::ParsedResponse& Parsed(const std::string& response) const {
    const auto [parsed, first] = parsed_.try_emplace(response);
    if (first) parsed->second = dns::ParseResponse(response);
    return parsed->second;
  }

  const DnsChecker checker_{world_, program_};
  mutable std::map<std::string, dns::ParsedResponse> parsed_;
  absl::Duration proven_at_ = -absl::InfiniteDuration();
  absl::Duration provable_at_ = proven_at_;  // by the next probe
  std::deque<Tick> ticks_;
  absl::Duration longest_lease_;
  absl::Status told_;
  bool usable_ = true;
  Subscription openings_ = keeper_.FollowSession([this](const std::shared_ptr<Session>&) {
    provable_at_ = host_.Now();
    usable_ = true;
  });
  ZoneFollower follower_{
      keeper_,
      {dns::Name::FromText("demo.test").value_or(dns::Name()), kZone, kStaleFor, [this] { return host_.Now(); },
       [](const std::string&, const std::vector<dns::BadLine>&) {}, std::bind_front(&DnsServer::Probe, this), kRecheckAcls}};
};

class DnsWriter : public Program {
 public:
  using Program::Program;

  void Asked(uint64_t what) override {
    if (session_ == nullptr) return;
    if (what % 8 < 3) return ReplacePoolMember();
    if (what % 8 == 3) return ReplaceWebBriefly();
    if (what % 8 == 4) Soon([this] { ChangeWeb(host_.Random() % 8); });
    if (what % 8 < 7) return ChangeWeb(what / 8 % 8);
    const std::string secret = absl::StrCat(kZone, "/secret");
    if (what / 8 % 3 != 0) return SetReadAcl(*session_, secret, what / 8 % 3 == 1 ? kNobody : kEveryone);
    session_->WriteAsync(secret, NewRecord(), {.parents = true});
  }

 private:
  std::string NewRecord() {
    const uint64_t number = host_.Random();
    return absl::StrCat("@ A 10.", number >> 16 & 255, ".", number >> 8 & 255, ".", number & 255, "\n");
  }

  void ChangeWeb(uint64_t how) {
    const std::string path = absl::StrCat(kZone, "/shop/web", number_);
    if (how == 0) {
      session_->RemoveAsync(path);
      return;
    }
    std::string contents = "host.rack A 192.0.2.2\n";
    int records = 1;
    if (how == 1) records = 31;
    if (how == 2) records = 60;
    for (int i = 0; i < records; ++i) contents += NewRecord();
    if (how == 3) absl::StrAppend(&contents, "web", 1 - number_, ".shop.demo.test. A 192.0.2.3", kBadLine);
    if (how == 4) absl::StrAppend(&contents, "@ A 192.0.2", kBadLine);
    if (how == 4 && host_.Random() % 2 == 0)
      return ReplaceAtOnce(session_, path, {.create = Create::kMust, .contents = contents});
    session_->WriteAsync(path, contents, {.parents = true});
  }

  // The file is back while servers may still be reading the one that took its place.
  void ReplaceWebBriefly() {
    const auto replace = [this](const char* gone, const char* made) {
      const auto path = [this](const char* name) { return absl::StrCat(kZone, "/shop/", name, number_); };
      Batch().Remove(path(gone)).Write(path(made), "host.rack A 192.0.2.2\n" + NewRecord()).CommitAsync(*session_);
    };
    replace("web", "spare");
    Soon([replace] { replace("spare", "web"); });
  }

  // Uses one batch, so the pool is never empty. The batch fails if the pool has changed since it was listed.
  void ReplacePoolMember() {
    const std::string pool = absl::StrCat(kZone, "/pool", number_);
    session_->ListAsync(pool).Then([this, session = session_, pool](const absl::StatusOr<std::vector<Entry>>& members) {
      if (absl::IsNotFound(members.status())) MakeDirectoriesAsync(*session, pool);
      if (!members.ok()) return;
      const std::string file = absl::StrCat(pool, "/+", members->empty() ? 0 : host_.Random());
      Batch batch;
      if (!members->empty()) batch.Remove(pool + "/" + members->front().name);
      batch.Create(file, NewRecord()).CommitAsync(*session);
    });
  }

  const int number_ = host_.number() % 2;
};

class DnsMember : public Program {
 public:
  using Program::Program;

  void Asked(uint64_t what) override {
    if (what % 4 != 0) return;
    if (joined_.has_value()) return joined_.reset();
    joined_ = keeper_.Join(absl::StrCat(kZone, "/members"), "+" + program_.client(), "@ A 192.0.2.1",
                           [this](const absl::Status& status) {
                             if (!status.ok()) AllowRetry();
                           });
  }

 private:
  std::string OwnUnfinishedWork() const override {
    const SessionId owner = history().NodeAt("/dns/members/+" + program_.client()).owner;
    const bool listed = owner && owner == SessionIn(program_.cell());
    return Await("dns.member", listed == joined_.has_value(), listed ? "its file has stayed" : "its file is missing");
  }

  size_t HandlesMax() const override { return joined_.has_value() ? 1 : 0; }

  std::optional<Subscription> joined_;
};

}  // namespace

bool HasDns() { return true; }

std::unique_ptr<SimulatedProcess> StartDnsProgram(const Setting& setting) {
  if (setting.program.kind() == v1::Program::DNS_SERVER) return std::make_unique<DnsServer>(setting);
  if (setting.program.kind() == v1::Program::DNS_WRITER) return std::make_unique<DnsWriter>(setting);
  return std::make_unique<DnsMember>(setting);
}

}  // namespace bramah::programs
