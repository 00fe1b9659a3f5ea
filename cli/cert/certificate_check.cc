#include "cli/cert/certificate_check.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <utility>

#include "cli/base/zookeeper_text.h"
#include "cli/cert/tls_text.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

using net_real::ReplicaStatus;
using std::chrono::system_clock;

constexpr size_t kDigestShown = 8;

// "replica 1", "replicas 1, 2 and 5".
std::string ReplicasText(const std::set<uint32_t>& ids) {
  std::string text = ids.size() == 1 ? "replica " : "replicas ";
  size_t left = ids.size();
  for (const uint32_t id : ids) {
    text += std::to_string(id);
    if (--left > 0) text += left == 1 ? " and " : ", ";
  }
  return text;
}

std::string HowToRenew(uint32_t id, const v1::TlsState& state) {
  if (EndsWithOwnCa(state)) return kRotateCa;
  if (HasExternalCa(state)) return "renew the one that the replica's log names";
  return "renew it: bramah cert replica CA --id " + std::to_string(id) + " --out DIR --renew";
}

class CertificateJudge {
 public:
  CertificateJudge(const std::vector<ReplicaStatus>& replicas, const net_real::TlsSetup* user, system_clock::time_point now)
      : replicas_(replicas), user_(user), now_(now) {
    for (const ReplicaStatus& replica : replicas_) {
      if (!replica.reachable) continue;
      asked_.insert(replica.reply.member());
      for (const v1::ProxyTls& proxy : replica.reply.proxies()) proxies_.emplace("proxy " + Escaped(proxy.name()), &proxy.tls());
      if (replica.reply.has_tls()) states_.emplace(replica.reply.member(), &replica.reply.tls());
    }
  }

  CertificateVerdict Judge() {
    JudgeAnswers();
    JudgeMissing();
    JudgeEnds();
    JudgeFiles();
    JudgeAuthorities();
    JudgeProxies();
    JudgeRevocations();
    JudgeModes();
    JudgePlaintext();
    const bool blocked = std::any_of(faults_.begin(), faults_.end(), [](const CertificateFault& fault) { return fault.blocks; });
    return {std::move(faults_), blocked ? "" : Next()};
  }

 private:
  void Add(const char* code, std::string cause, std::string remedy, bool blocks = true) {
    faults_.push_back({code, {std::move(cause), std::move(remedy)}, blocks});
  }

  // `text` is "cause; remedy", as replicas say it.
  void AddSaid(const char* code, const std::string& start, const std::string& text) {
    const Problem said = Problem::FromLine(text, "see its log");
    Add(code, start + said.cause, said.remedy);
  }

  std::set<uint32_t> With(const std::function<bool(const v1::TlsState&)>& holds) const {
    std::set<uint32_t> found;
    for (const auto& [id, state] : states_) {
      if (holds(*state)) found.insert(id);
    }
    return found;
  }
  std::set<uint32_t> InMode(const std::string& mode) const {
    return With([&mode](const v1::TlsState& state) { return state.mode() == mode; });
  }
  std::string EachIn(const std::string& mode) const {
    const std::set<uint32_t> ids = InMode(mode);
    return ids.size() == states_.size() ? "every replica" : ReplicasText(ids);
  }

  void JudgeAnswers() {
    for (const ReplicaStatus& replica : replicas_) {
      if (replica.reachable) continue;
      if (replica.refusal.empty()) {
        Add("unreachable", replica.endpoint + " does not answer", "start that replica, or correct --endpoints");
      } else {
        AddSaid("refused", replica.endpoint + " cannot be queried: ", replica.refusal);
      }
    }
    std::set<uint32_t> without;
    for (const uint32_t id : asked_) {
      if (!states_.contains(id)) without.insert(id);
    }
    if (without.empty()) return;
    Add("no_certificate",
        ReplicasText(without) + (without.size() == 1 ? " runs without --tls" : " run without --tls"),
        "issue a certificate, write accept to the mode file beside it, and restart with --tls, one replica at a time");
  }

  // The master knows all members, and the endpoints that were given may be fewer.
  void JudgeMissing() {
    std::set<uint32_t> missing;
    size_t silent = 0;
    for (const ReplicaStatus& replica : replicas_) {
      silent += replica.reachable ? 0 : 1;
      for (const v1::MemberState& member : replica.reply.members()) {
        if (!asked_.contains(member.id())) missing.insert(member.id());
      }
    }
    if (missing.size() <= silent) return;  // they are those that do not answer
    Add("not_asked", "these endpoints do not include " + ReplicasText(missing),
        "name every replica in --endpoints; see 'bramah members list'");
  }

  // A certificate that lasts less long than those of the other replicas is probably a mistake, and is not renewed any more often.
  // All replicas therefore get the longest notice that one of them has.
  system_clock::duration NoticeOfReplicas() const {
    system_clock::duration longest{};
    for (const auto& [id, state] : states_) {
      const net_real::Validity validity = ValidityOf(*state);
      longest = std::max(longest, validity.end - validity.NoticeAt(net_real::kRenewalNotice));
    }
    return longest;
  }

  void JudgeEnds() {
    const system_clock::duration notice = NoticeOfReplicas();
    for (const auto& [id, state] : states_) {
      const std::string whose = ReplicasText({id}) + "'s " + ExpiringPart(*state) + " ";
      const net_real::Validity validity = ValidityOf(*state);
      if (IsDue(validity)) {
        JudgeEnd(whose, validity, HowToRenew(id, *state));
      } else if (now_ + notice > validity.end) {
        Add("ends_soon", whose + EndText(state->end_s(), now_) + ", and has a shorter lifetime than another replica's",
            "renew the replicas' certificates with equal lifetimes");
      }
    }
    if (user_ == nullptr) return;
    const net_real::Validity validity = user_->self.validity();
    const std::string& issuer = user_->self.expiring_issuer;
    if (!issuer.empty()) return JudgeEnd("the CA " + issuer + " in your certificate's chain ", validity, "renew that CA");
    JudgeEnd("your certificate ", validity, "renew it: bramah cert principal CA NAME --out DIR --renew");
  }

  bool IsDue(const net_real::Validity& validity) const { return now_ > validity.NoticeAt(net_real::kRenewalNotice); }

  // A certificate that is due has to be renewed before anything else.
  void JudgeEnd(const std::string& whose, const net_real::Validity& validity, const std::string& remedy) {
    if (!IsDue(validity)) return;
    const int64_t end_s = system_clock::to_time_t(validity.end);
    Add(DaysLeft(end_s, now_) < 0 ? "ended" : "ends_soon", whose + EndText(end_s, now_), remedy);
  }

  void JudgeFiles() {
    for (const auto& [id, state] : states_) JudgeFilesOf(ReplicasText({id}), state->problem());
  }

  void JudgeFilesOf(const std::string& who, const std::string& problem) {
    if (problem == net_real::kOwnCertificateRevoked) return AddSaid("revoked", who + ": ", problem);
    if (!problem.empty()) AddSaid("files_not_used", who + " has not loaded its new files: ", problem);
  }

  void JudgeProxies() {
    for (const auto& [name, state] : proxies_) {
      JudgeEnd(name + "'s certificate ", ValidityOf(*state), "renew it: bramah cert proxy CA NAME --out DIR --renew");
      JudgeFilesOf(name, state->problem());
      if (state->mode().empty()) {
        Add("not_reported", name + " does not report its CAs and revocations", "upgrade it", /*blocks=*/false);
        continue;
      }
      for (const auto& [sha256, authority] : Authorities()) {
        if (Trusts(*state, sha256)) continue;
        Add("unknown_ca", name + " does not trust the CA " + NameOfAuthority(authority), "add that CA to the ca.pem there");
      }
    }
  }

  // Each process that admits clients goes by its own list.
  void JudgeRevocations() {
    std::multimap<std::string, const v1::TlsState*> all = proxies_;
    for (const auto& [id, state] : states_) all.emplace(ReplicasText({id}), state);
    std::erase_if(all, [](const auto& process) { return process.second->revoked_hash() == 0; });
    const auto fewer = [](const auto& a, const auto& b) { return a.second->revoked_count() < b.second->revoked_count(); };
    const auto longest = std::max_element(all.begin(), all.end(), fewer);
    for (const auto& [name, state] : all) {
      if (state->revoked_hash() == longest->second->revoked_hash()) continue;
      Add("revoked_differs", name + " admits a certificate that " + longest->first + " rejects as revoked",
          "copy the CA's file 'revoked' to every replica and proxy");
    }
  }

  // ---- CAs

  static bool Trusts(const v1::TlsState& state, const std::string& sha256) {
    return std::any_of(state.trusted().begin(), state.trusted().end(), [&](const auto& ca) { return ca.sha256() == sha256; });
  }

  // All that somebody trusts, by sha256.
  std::map<std::string, v1::TrustedAuthority> Authorities() const {
    std::map<std::string, v1::TrustedAuthority> found;
    for (const auto& [id, state] : states_) {
      for (const v1::TrustedAuthority& authority : state->trusted()) found.emplace(authority.sha256(), authority);
    }
    if (user_ == nullptr) return found;
    for (const net_real::TlsAuthority& authority : user_->trusted) {
      if (authority.sha256 != user_->authority) continue;  // what else a user trusts is no matter of replicas
      v1::TrustedAuthority& own = found[authority.sha256];
      own.set_name(authority.name);
      own.set_sha256(authority.sha256);
    }
    return found;
  }

  // Whose certificates come from it; empty: nobody's who is known here.
  std::string OwnersOf(const std::string& sha256) const {
    const std::set<uint32_t> ids = With([&sha256](const v1::TlsState& state) { return state.authority() == sha256; });
    const bool users = user_ != nullptr && user_->authority == sha256;
    if (ids.empty()) return users ? "your certificate comes" : "";
    const std::string whose = (ids.size() == 1 ? "the certificate of " : "the certificates of ") + ReplicasText(ids);
    if (users) return whose + " and yours come";
    return whose + (ids.size() == 1 ? " comes" : " come");
  }

  void JudgeAuthorities() {
    for (const auto& [sha256, authority] : Authorities()) {
      const std::string name = "the CA " + NameOfAuthority(authority);
      const std::set<uint32_t> without = With([&sha = sha256](const v1::TlsState& state) { return !Trusts(state, sha); });
      const std::string owners = OwnersOf(sha256);
      const std::string verb = without.size() == 1 ? " does not trust " : " do not trust ";
      if (!without.empty() && !owners.empty()) {
        Add("unknown_ca", ReplicasText(without) + verb + name + ", from which " + owners, "add that CA to the ca.pem there");
      } else if (!without.empty()) {
        Add("unknown_ca", ReplicasText(without) + verb + name + ", which others trust",
            "add it to the ca.pem there, or remove it everywhere if none of its certificates is in use");
      }
      if (user_ == nullptr) continue;
      const auto same = [&sha = sha256](const net_real::TlsAuthority& trusted) { return trusted.sha256 == sha; };
      if (std::none_of(user_->trusted.begin(), user_->trusted.end(), same)) {
        Add("unknown_ca", "your ca.pem does not include " + name + ", which replicas trust",
            "add it to the ca.pem of every user before a replica gets a certificate from it");
      }
    }
  }

  // ---- from plaintext to TLS

  void JudgeModes() {
    std::map<std::string, std::set<uint32_t>> modes;
    for (const auto& [id, state] : states_) modes[state->mode()].insert(id);
    if (modes.size() < 2) return;
    std::string text;
    for (const auto& [mode, ids] : modes) text += (text.empty() ? "" : ", ") + mode + " (" + ReplicasText(ids) + ")";
    if (modes.contains("accept") && modes.contains("require")) {
      Add("modes_differ", "replicas in accept mode cannot connect to those in require mode: " + text,
          "write dial to the mode file of every replica");
    } else {
      Add("modes_differ", "replicas have different modes: " + text, "write the same mode to the mode file of every replica",
          false);
    }
  }

  void JudgePlaintext() {
    for (const ReplicaStatus& replica : replicas_) {
      if (!WaivesTls(replica.reply)) continue;
      Add("plaintext_zookeeper",
          ReplicasText({replica.reply.member()}) + " admits ZooKeeper clients without TLS as '" +
              Escaped(replica.reply.zookeeper().plaintext_principal()) + "'",
          "give them certificates, and restart it without --zookeeper-plaintext", /*blocks=*/false);
    }
    std::vector<v1::PlaintextPeer> replicas = PlaintextPeers(replicas_);
    const auto is_replica = [](const v1::PlaintextPeer& peer) { return peer.member() != 0; };
    const auto clients_begin = std::find_if_not(replicas.begin(), replicas.end(), is_replica);
    const std::vector<v1::PlaintextPeer> clients(clients_begin, replicas.end());
    replicas.erase(clients_begin, replicas.end());
    const bool expected = !InMode("accept").empty();  // the next step is dial, and needs nothing of them
    if (!replicas.empty()) {
      Add("plaintext_replicas", "replicas connect without TLS: " + PlaintextText(replicas),
          expected ? "switch to dial mode to encrypt these connections" : "wait until they have reconnected", !expected);
    }
    if (!clients.empty()) {
      Add("plaintext_clients", "clients connect without TLS: " + PlaintextText(clients),
          "give them certificates, and start them with --tls or BRAMAH_TLS", !expected);
    }
  }

  std::string Next() const {
    if (!InMode("accept").empty())
      return "all replicas can dial each other with TLS: write dial to the mode file of " + EachIn("accept");
    if (!InMode("dial").empty()) {
      return "no plaintext connections remain: once occasional clients also have certificates, write require to the mode file "
             "of " +
             EachIn("dial");
    }
    return NextOfAuthorities();
  }

  // All trust the same ones. The one that ends last is the new one.
  std::string NextOfAuthorities() const {
    const std::map<std::string, v1::TrustedAuthority> all = Authorities();
    const auto by_end = [](const auto& a, const auto& b) { return a.second.end_s() < b.second.end_s(); };
    const auto newest = std::max_element(all.begin(), all.end(), by_end);
    const bool waived = std::any_of(replicas_.begin(), replicas_.end(), [](const auto& each) { return WaivesTls(each.reply); });
    if (all.size() < 2 && waived) return "all connections are encrypted, except on the ZooKeeper ports named above";
    if (all.size() < 2) return "nothing is left to do: all connections are encrypted";
    const std::set<uint32_t> old = With([&](const v1::TlsState& state) { return state.authority() != newest->first; });
    const std::string name = NameOfAuthority(newest->second);
    if (!old.empty())
      return "all replicas trust the new CA " + name + ": renew the certificates of " + ReplicasText(old) + " with it";
    return "all replicas have certificates from the CA " + name +
           ": once all users do too, remove the other CAs from every ca.pem";
  }

  const std::vector<ReplicaStatus>& replicas_;
  const net_real::TlsSetup* const user_;
  const system_clock::time_point now_;
  std::set<uint32_t> asked_;                        // who has answered
  std::map<uint32_t, const v1::TlsState*> states_;  // of those with a certificate
  std::multimap<std::string, const v1::TlsState*> proxies_;  // by "proxy NAME"
  std::vector<CertificateFault> faults_;
};

}  // namespace

std::string NameOfAuthority(const v1::TrustedAuthority& authority) {
  return Escaped(authority.name()) + " (" + authority.sha256().substr(0, kDigestShown) + ")";
}

CertificateVerdict JudgeCertificates(const std::vector<ReplicaStatus>& replicas, const net_real::TlsSetup* user,
                                     system_clock::time_point now) {
  return CertificateJudge(replicas, user, now).Judge();
}

CertificateVerdict JudgeCertificates(const CellSurvey& survey, const net_real::TlsSetup* user, system_clock::time_point now) {
  CertificateVerdict verdict = JudgeCertificates(survey.status.replicas, user, now);
  for (const std::vector<CellProblem>* list : {&survey.problems, &survey.warnings}) {
    for (const CellProblem& found : *list) verdict.faults.push_back({found.code, found.problem, false});
  }
  return verdict;
}

}  // namespace bramah::cli
