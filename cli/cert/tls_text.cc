#include "cli/cert/tls_text.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <utility>

#include "cli/cert/certificate_text.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;
using std::chrono::seconds;
using std::chrono::system_clock;

constexpr size_t kPeersTold = 10;

ordered_json JsonOfPeer(const v1::PlaintextPeer& peer) {
  const bool client = peer.member() == 0;
  return {{"replica", client ? ordered_json() : ordered_json(peer.member())},
          {"principal", client ? ordered_json(peer.principal()) : ordered_json()},
          {"connections", peer.connections()}};
}

}  // namespace

system_clock::time_point TimeOfSeconds(int64_t seconds_since_1970) {
  constexpr int64_t kMost = std::chrono::duration_cast<seconds>(system_clock::duration::max()).count();
  return system_clock::time_point(seconds(std::clamp(seconds_since_1970, -kMost, kMost)));
}

int64_t DaysLeft(int64_t end_s, system_clock::time_point now) {
  const seconds left = std::chrono::floor<seconds>(TimeOfSeconds(end_s)) - std::chrono::floor<seconds>(now);  // of any two points
  return std::chrono::floor<std::chrono::days>(left).count();
}

net_real::Validity ValidityOf(const v1::TlsState& tls) {
  return {.begin = TimeOfSeconds(tls.begin_s()), .end = TimeOfSeconds(tls.end_s())};
}

std::string ExpiryText(int64_t days) {
  if (days < 0) return "has expired";
  return days == 0 ? "expires within a day" : "expires in " + std::to_string(days) + (days == 1 ? " day" : " days");
}

std::string EndText(int64_t end_s, system_clock::time_point now) { return ExpiryText(DaysLeft(end_s, now)); }

bool HasExternalCa(const v1::TlsState& tls) {
  return std::any_of(tls.trusted().begin(), tls.trusted().end(), [&tls](const v1::TrustedAuthority& ca) {
    return ca.sha256() == tls.authority() && !ca.name().starts_with("bramah://");
  });
}

bool EndsWithOwnCa(const v1::TlsState& tls) {
  return !HasExternalCa(tls) && std::ranges::any_of(tls.trusted(), [&tls](const v1::TrustedAuthority& ca) {
    return ca.sha256() == tls.authority() && ca.end_s() == tls.end_s();
  });
}

std::string ExpiringPart(const v1::TlsState& tls) {
  if (EndsWithOwnCa(tls)) return "CA";
  return HasExternalCa(tls) ? "certificate, or a CA in its chain," : "certificate";
}

ordered_json JsonOfTls(const v1::StatusReply& reply, system_clock::time_point now) {
  if (!reply.has_tls()) return nullptr;
  const v1::TlsState& tls = reply.tls();
  ordered_json trusted = ordered_json::array();
  for (const v1::TrustedAuthority& authority : tls.trusted())
    trusted.push_back(
        {{"name", authority.name()}, {"sha256", authority.sha256()}, {"end", UtcText(TimeOfSeconds(authority.end_s()))}});
  ordered_json plaintext = ordered_json::array();
  for (const v1::PlaintextPeer& peer : tls.plaintext()) plaintext.push_back(JsonOfPeer(peer));
  return {{"mode", tls.mode()},
          {"end", UtcText(TimeOfSeconds(tls.end_s()))},
          {"days_left", DaysLeft(tls.end_s(), now)},
          {"trusted", trusted},
          {"problem", tls.problem().empty() ? ordered_json() : ordered_json(tls.problem())},
          {"plaintext", plaintext}};
}

std::vector<v1::PlaintextPeer> PlaintextPeers(const std::vector<net_real::ReplicaStatus>& replicas) {
  std::map<std::pair<bool, std::pair<uint32_t, std::string>>, v1::PlaintextPeer> found;
  for (const net_real::ReplicaStatus& replica : replicas) {
    for (const v1::PlaintextPeer& peer : replica.reply.tls().plaintext()) {
      v1::PlaintextPeer& sum = found[{peer.member() == 0, {peer.member(), peer.principal()}}];
      const uint64_t connections = sum.connections() + peer.connections();
      sum = peer;
      sum.set_connections(connections);
    }
  }
  std::vector<v1::PlaintextPeer> peers;
  for (auto& [who, peer] : found) peers.push_back(std::move(peer));
  return peers;
}

std::string PlaintextText(const std::vector<v1::PlaintextPeer>& peers) {
  std::string text;
  for (size_t i = 0; i < std::min(peers.size(), kPeersTold); ++i) {
    const v1::PlaintextPeer& peer = peers[i];
    const std::string client = peer.principal().empty() ? "unnamed clients" : "'" + Escaped(peer.principal()) + "'";
    text += (i == 0 ? "" : ", ") + (peer.member() == 0 ? client : "replica " + std::to_string(peer.member())) + " (" +
            std::to_string(peer.connections()) + ")";
  }
  return peers.size() <= kPeersTold ? text : text + " and " + std::to_string(peers.size() - kPeersTold) + " more";
}

}  // namespace bramah::cli
