// Scenes: bursts (burst.h) that draw random inputs, wait for callbacks, or compare results with the state of the cell. Each scene
// exercises one part of the client library in a directory of its own. The CALLER program runs them as cases of library.order.
//
// A step is one stage of a burst, added by Burst::Then. A burst "has no verdict", and is not judged, once its results can no
// longer be predicted, as after a timeout.
#ifndef BRAMAH_LAB_PROGRAMS_SCENE_H_
#define BRAMAH_LAB_PROGRAMS_SCENE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "lab/programs/burst.h"
#include "lab/programs/program.h"

namespace bramah::programs {

// What the calls and steps of a scene share. Pass it to Burst::Keep, so that it lives as long as they do.
struct Scene {
  // Returns a random number below `limit`.
  uint64_t Draw(uint64_t limit) { return host.Random() % limit; }
  // Returns true once in `n` draws.
  bool OneIn(uint64_t n) { return Draw(n) == 0; }

  // Returns `top` without its leading "/ls/local", as the history names it.
  std::string TopInCell() const;
  // Returns the cell's present view of the node at `top + name`. Leaves the burst without a verdict if the cell no longer has the
  // session, as after a restore.
  const cell::NodeView& Node(const std::string& name);

  // Records that the callback with the name `callback` was told `text`.
  void Hear(const std::string& callback, const std::string& text);
  // Adds a step that lasts until each callback in `texts` was last told its text, or until the burst has no verdict. The end of
  // the session leaves it without one.
  void ThenHears(const std::map<std::string, std::string>& texts);
  // Ends the step of ThenHears if it has nothing more to wait for.
  void CheckHeard();

  Burst& burst;
  Session& session;
  SessionKeeper& keeper;
  SimulatedHost& host;
  const sim::NodeHistory& history;
  // The scene's own directory, such as "/ls/local/calls/7". It does not exist at first.
  std::string top;
  // The principals of all programs, as an ACL lists them.
  std::string team;
  // Calls Program::AllowRetry, so that the pause of a keeper after a failure does not count as unfinished work.
  std::function<void()> allow_retry;
  // The latest text that each callback was told, by the callback's name.
  std::map<std::string, std::string> heard = {};
  // The texts that the latest step of ThenHears waits for, and the promise that ends that step.
  std::map<std::string, std::string> awaited = {};
  Pending<void>::Promise all_heard = {};
};

// Each of the following functions adds the calls and steps of one scene to `scene.burst`.

// Creates a node with random options, locks it, changes its ACLs and reads it. Each result has to agree with the cell's state.
void OpenWithRandomOptions(Scene& scene);
// Passes bad paths and options to many calls and subscriptions. Each has to fail with the documented error.
void PassBadInput(Scene& scene);
// Cancels calls while they wait for an earlier call on their path, in their first request, or in the queue of a lock. The calls
// must leave nothing behind.
void CancelCalls(Scene& scene);
// Watches an ephemeral node with Follow, a TreeCache and an observing handle. Each has to report the node's change and removal,
// and none may keep the node alive.
void FollowChanges(Scene& scene);
// Joins, leads and follows in a directory whose ACLs deny that. The keeper has to succeed by itself once the ACLs allow it.
void RetryAfterDenial(Scene& scene);
// Mirrors a small tree, changes the source or the copy, and mirrors again. The second result is known; see mirror_scene.cc.
void MirrorTwice(Scene& scene);

}  // namespace bramah::programs

#endif  // BRAMAH_LAB_PROGRAMS_SCENE_H_
