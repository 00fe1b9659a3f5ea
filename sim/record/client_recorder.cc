#include "sim/record/client_recorder.h"

#include <algorithm>
#include <vector>

#include "sim/trace/event_text.h"

namespace bramah::sim {

void ClientRecorder::Stepped(Time at, ProcessId process, const Node& node, const Input&, const Effects&) {
  const client::ClientView* const view = node.client_view();
  if (view == nullptr) return;
  const Track lease(&recording_.lanes[{"", process, LaneKey::kClientLease}]);
  Client& client = clients_.try_emplace(process, Client{process, lease}).first->second;
  CatchUp(at, client);
  client.state = view->state;
  client.local_lease_end = view->lease_end;
  SetHolds(at, view->held == nullptr ? std::vector<client::HeldLock>() : *view->held, client);
  ClockChanged(at, process, world_->ClockOf(process));
}

void ClientRecorder::ClockChanged(Time at, ProcessId process, const LocalClock& clock) {
  const auto found = clients_.find(process);
  if (found == clients_.end()) return;
  Client& client = found->second;
  CatchUp(at, client);
  const Time end = client.state == client::SessionState::kActive ? clock.ToReal(client.local_lease_end) : 0;
  client.lease_end = end > at ? end : 0;
  if (world_->NodeOf(process) != nullptr) Draw(at, client);
}

void ClientRecorder::Crashed(Time at, ProcessId process, bool) {
  const auto found = clients_.find(process);
  if (found == clients_.end()) return;
  Client& client = found->second;
  CatchUp(at, client);
  SetHolds(at, {}, client);
  client.state = client::SessionState::kNone;
  client.lease_end = 0;
  client.lease.Set(at, {"down", "process down"});
}

void ClientRecorder::Finish(Time at) {
  for (auto& [process, client] : clients_) CatchUp(at, client);
}

void ClientRecorder::CatchUp(Time at, Client& client) {
  if (client.lease_end != 0 && client.lease_end <= at) Draw(std::exchange(client.lease_end, 0), client);
}

void ClientRecorder::SetHolds(Time at, const std::vector<client::HeldLock>& held, Client& client) {
  for (auto hold = client.holds.begin(); hold != client.holds.end();) {
    const auto is_it = [&hold](const client::HeldLock& lock) { return HoldKey(lock.handle, lock.generation) == hold->first; };
    if (std::any_of(held.begin(), held.end(), is_it)) {
      ++hold;
      continue;
    }
    SetBelieved(at, client.process, false, hold->second);
    hold->second.track.Set(at, {});
    hold = client.holds.erase(hold);
  }
  for (const client::HeldLock& lock : held) {
    const Track track(&recording_.lanes[{lock.path, client.process, LaneKey::kBelief}]);
    client.holds.try_emplace({lock.handle, lock.generation}, Hold{lock, track});
  }
}

void ClientRecorder::Draw(Time at, Client& client) {
  const bool trusts = client.lease_end != 0;
  const bool has_session = client.state == client::SessionState::kActive || client.state == client::SessionState::kJeopardy;
  const Look without_lease = has_session ? Look{"unsure", "in jeopardy"} : Look();
  const bool frozen = client.lease_end == kNever;
  const Look with_lease{"lease", frozen ? "trusts its lease while its clock is frozen" : "trusts its lease",
                        frozen ? 0 : client.lease_end};
  client.lease.Set(at, trusts ? with_lease : without_lease);
  for (auto& [key, hold] : client.holds) {
    SetBelieved(at, client.process, trusts, hold);
    const std::string mode = hold.lock.mode == v1::SHARED ? "shares it" : "holds it";
    const std::string belief = "believes that it " + mode + ", generation " + PositionText(hold.lock.generation.value());
    hold.track.Set(at, trusts ? Look{"believes", belief} : Look{"unsure", "unsure: no lease"});
  }
}

void ClientRecorder::SetBelieved(Time at, ProcessId process, bool believed, Hold& hold) {
  if (believed == hold.belief.has_value()) return;
  if (!believed) {
    recording_.beliefs[*std::exchange(hold.belief, std::nullopt)].to = at;
    return;
  }
  hold.belief = recording_.beliefs.size();
  recording_.beliefs.push_back(
      {process, hold.lock.path, hold.lock.mode == v1::SHARED, hold.lock.permit, hold.lock.generation, at});
}

}  // namespace bramah::sim
