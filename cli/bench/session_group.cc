#include "cli/bench/session_group.h"

#include <algorithm>
#include <utility>

#include "net_real/base/clock.h"

namespace bramah::cli {
namespace {

constexpr Duration kLastAnswers = 1 * kSecond;

bool HasSession(const std::unique_ptr<net_real::RealClient>& client) {
  const net_real::SessionState state = client->view().state;
  return state == net_real::SessionState::kActive || state == net_real::SessionState::kJeopardy;
}

}  // namespace

void SessionGroup::Add(std::function<void(const v1::Outcome&)> opened) {
  net_real::ClientOptions options;
  options.principal = context_.principal;
  options.tls = context_.tls;
  options.cell = first_.cell();
  options.endpoints = context_.endpoints;
  options.proxies = context_.proxies;
  members_.push_back(std::make_unique<net_real::RealClient>(first_.client().io(), std::move(options)));
  v1::Command command;
  command.set_kind(v1::OPEN_SESSION);
  members_.back()->Start(command, std::move(opened));
}

void SessionGroup::Probe(size_t member, std::function<void(const v1::Outcome&)> answered) {
  v1::Command command;
  command.set_kind(v1::GET_STAT_AT);
  command.set_path("/");
  members_[member]->Start(command, std::move(answered));
}

void SessionGroup::End() {
  v1::Command command;
  command.set_kind(v1::END_SESSION);
  const auto left = std::make_shared<size_t>(0);  // shared: an answer may come when nobody waits any more
  for (const auto& member : members_) {
    if (!HasSession(member)) continue;
    ++*left;
    member->Start(command, [left](const v1::Outcome&) { --*left; });
  }
  for (size_t before = SIZE_MAX; *left > 0 && *left < before;) {
    before = *left;
    first_.client().RunUntil([&left] { return *left == 0; }, net_real::Now() + kLastAnswers);
  }
  members_.clear();
}

size_t SessionGroup::CountLost() const {
  return members_.size() - static_cast<size_t>(std::count_if(members_.begin(), members_.end(), HasSession));
}

Failure SessionGroup::Unavailable() const {
  const auto refused = std::find_if(members_.begin(), members_.end(),
                                    [](const auto& member) { return member->view().refusal != nullptr; });
  return refused == members_.end() ? first_.Unavailable() : first_.Unavailable((*refused)->view());
}

}  // namespace bramah::cli
