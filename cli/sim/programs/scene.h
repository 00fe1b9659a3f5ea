// Scene: what a burst needs to draw its inputs, to wait for callbacks, and to compare results with the cell.
#ifndef BRAMAH_CLI_SIM_PROGRAMS_SCENE_H_
#define BRAMAH_CLI_SIM_PROGRAMS_SCENE_H_

#include <map>

#include "cli/sim/programs/burst.h"
#include "cli/sim/programs/program.h"

namespace bramah::programs {

// Its burst keeps it.
struct Scene {
  uint64_t Draw(uint64_t limit) { return host.Random() % limit; }
  // Returns the node at `top + name`. The burst has no verdict if the history lacks the session, as after a restore.
  const cell::NodeView& Node(const std::string& name);
  // Records what a callback has been told.
  void Hear(const std::string& callback, const std::string& text);
  // Adds a step that lasts until these callbacks have last heard these texts, or the session has ended.
  void ThenHears(const std::map<std::string, std::string>& texts);

  Burst& burst;
  Session& session;
  SessionKeeper& keeper;
  SimulatedHost& host;
  const sim::NodeHistory& history;
  std::string top;
  std::function<void()> allow_retry;
  std::map<std::string, std::string> heard = {}, awaited = {};
  Pending<void>::Promise all_heard = {};
};

// Each adds calls to the scene's burst.
void OpenAnyhow(Scene& scene);
void PassBadInput(Scene& scene);
void CancelCalls(Scene& scene);
void FollowChanges(Scene& scene);
void RetryAfterDenial(Scene& scene);
void MirrorTwice(Scene& scene);

}  // namespace bramah::programs

#endif  // BRAMAH_CLI_SIM_PROGRAMS_SCENE_H_
