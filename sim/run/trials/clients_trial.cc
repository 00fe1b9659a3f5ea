// Clients and proxies come and go at a replica. None of them may disturb another, or leave its place taken.
#include <array>
#include <set>

#include "sim/run/trials/trial.h"

namespace bramah::sim {
namespace {

constexpr uint64_t kTrialChannels = 3;

// This is a direct client, or a proxy with its clients.
struct TrialLink {
  bool proxy = false;
  ConnId conn = {};  // It is none while the link is down.
  std::set<uint64_t> channels = {};
};

uint64_t CounterOfTrial(ReplicaTrial& trial, std::string_view name) {
  const v1::StatusReply status = trial.server.Status(trial.now);
  const auto counter = std::ranges::find(status.counters(), name, &v1::Counter::name);
  return counter == status.counters().end() ? 0 : counter->value();
}

// `fresh` is an id that no connection has had.
void ComeOrGo(ReplicaTrial& trial, TrialLink& link, ConnId fresh) {
  v1::Hello hello = ClientGreetingOf(trial);
  if (!link.conn) {
    if (link.proxy) hello.set_proxy("trial");
    link.conn = fresh;
    trial.Step(ConnUp{link.conn, &hello});
  } else if (!link.proxy || trial.dice.Hit(200'000)) {
    trial.Step(ConnDown{std::exchange(link.conn, ConnId())});
    link.channels.clear();
  } else {
    v1::Relay relay;
    relay.set_channel(1 + Below(trial.dice.Roll(), kTrialChannels));
    relay.set_close(link.channels.erase(relay.channel()) > 0);
    if (!relay.close()) *relay.mutable_open() = hello;
    if (!relay.close()) link.channels.insert(relay.channel());
    trial.Step(Deliver{link.conn, {MessageKind::kRelay, &relay}});
  }
}

void CheckServed(ReplicaTrial& trial, const TrialLink& link) {
  trial.conn = link.conn;
  trial.Expect("cause.session", trial.Ask<v1::Ping>(v1::Ping()) != nullptr, "ignore a client after another has left");
  for (uint64_t channel = 1; channel <= kTrialChannels && link.proxy; ++channel) {
    v1::Relay relay;
    relay.set_channel(channel);
    relay.mutable_ping();
    const bool open = link.channels.contains(channel);
    trial.Expect("cause.session", (trial.Ask<v1::Ping>(relay) != nullptr) == open,
                 open ? "ignore a proxy's client after another has left" : "serve a channel that is closed");
  }
}

}  // namespace

void TryClients(ReplicaTrial& trial) {
  if (trial.config.admission.clients < admission::Limits().clients || (trial.config.features & v1::FEATURE_PROXIES) == 0)
    return trial.NotJudged("cause.limit", "the replica may turn away the clients of a trial");
  uint64_t direct = CounterOfTrial(trial, "clients");
  uint64_t proxied = CounterOfTrial(trial, "proxied_clients");
  std::array<TrialLink, 4> links = {{{.proxy = true}, {.proxy = true}, {}, {}}};
  for (uint64_t turn = 0; turn < 24; ++turn)
    ComeOrGo(trial, links.at(Below(trial.dice.Roll(), links.size())), ConnId(kTrialConn + 2 * turn));
  for (const TrialLink& link : links) {
    if (link.conn) CheckServed(trial, link);
    direct += link.conn ? 1 : 0;
    proxied += link.channels.size();
  }
  const bool counted = CounterOfTrial(trial, "clients") == direct && CounterOfTrial(trial, "proxied_clients") == proxied;
  trial.Expect("cause.limit", counted, "count places as taken or free wrongly");
}

}  // namespace bramah::sim
