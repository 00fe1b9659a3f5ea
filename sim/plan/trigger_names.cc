#include "sim/plan/trigger_names.h"

namespace bramah::sim {

std::optional<CoreEvent::Kind> EventNamed(std::string_view name) {
  for (int kind = 0; kind <= CoreEvent::kLast; ++kind) {
    if (EventName(static_cast<CoreEvent::Kind>(kind)) == name) return static_cast<CoreEvent::Kind>(kind);
  }
  return std::nullopt;
}

std::optional<ProbeId> ProbeNamed(std::string_view name) {
  for (size_t id = 0; id < ProbeCount(); ++id) {
    if (ProbeName(static_cast<ProbeId>(id)) == name) return static_cast<ProbeId>(id);
  }
  return std::nullopt;
}

std::optional<MessageKind> MessageNamed(std::string_view name) {
  // A service's messages are no frames in the simulator; the mark @sent stands for them.
  if (name == KindName(MessageKind::kServiceMessage)) return std::nullopt;
#define BRAMAH_FIND_KIND(Type, number) \
  if (name == #Type) return MessageKind::k##Type;
  BRAMAH_MESSAGES(BRAMAH_FIND_KIND)
#undef BRAMAH_FIND_KIND
  return std::nullopt;
}

bool IsOfReplicas(CoreEvent::Kind kind) {
  return !IsOfClients(kind) || kind == CoreEvent::kClockDoubted || kind == CoreEvent::kClockTrusted;
}

bool IsOfClients(CoreEvent::Kind kind) {
  const bool of_session = kind >= CoreEvent::kSessionOpened && kind <= CoreEvent::kClockDoubted;
  return of_session || kind == CoreEvent::kClockTrusted || kind == CoreEvent::kLockReleased || kind >= CoreEvent::kProxyServing;
}

std::vector<std::string> EventNames() {
  std::vector<std::string> names;
  for (int kind = 0; kind <= CoreEvent::kLast; ++kind) names.emplace_back(EventName(static_cast<CoreEvent::Kind>(kind)));
  return names;
}

std::vector<std::string> ProbeNames() {
  std::vector<std::string> names;
  names.reserve(ProbeCount());
  for (size_t id = 0; id < ProbeCount(); ++id) names.emplace_back(ProbeName(static_cast<ProbeId>(id)));
  return names;
}

std::vector<std::string> MessageNames() {
#define BRAMAH_NAME_KIND(Type, number) #Type,
  std::vector<std::string> names = {BRAMAH_MESSAGES(BRAMAH_NAME_KIND)};
#undef BRAMAH_NAME_KIND
  std::erase(names, KindName(MessageKind::kServiceMessage));
  return names;
}

}  // namespace bramah::sim
