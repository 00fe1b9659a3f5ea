// bramah watch PATH: prints what happens to a node, one line each, until it is removed or a signal comes.
#include <cstdio>
#include <memory>
#include <string>
#include <utility>

#include "asio/io_context.hpp"
#include "asio/post.hpp"
#include "bramah/handle.h"
#include "bramah/internal/client/outcome_status.h"
#include "cli/client/library.h"
#include "cli/files/verbs.h"
#include "cli/process/loop.h"
#include "core/base/problem.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/context.h"
#include "ui/terminal/json_text.h"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;

struct WatchArgs {
  std::string path;
  uint64_t count = 0;  // 0: no limit
};

constexpr uint32_t kOfTheNode = kContentsChanged | kChildrenChanged | kRemoved | kLockAcquired;
constexpr uint32_t kOfTheSession = kMasterChanged | kEventsLost | kSessionEnded;

const char* WordOf(Event event) {
  switch (event) {
    case kContentsChanged: return "contents";
    case kChildrenChanged: return "children";
    case kRemoved: return "removed";
    case kLockAcquired: return "locked";
    case kMasterChanged: return "failed_over";
    default: return "events_lost";
  }
}

// Prints events of the node, at most so many.
class EventPrinter {
 public:
  EventPrinter(bool json, std::string path, uint64_t most) : json_(json), path_(std::move(path)), most_(most) {}

  void Print(const char* word, uint64_t generation) {
    if (json_) {
      const ordered_json line = {{"event", word}, {"path", path_}, {"generation", generation}};
      std::printf("%s\n", JsonText(line).c_str());
    } else if (generation != 0) {
      std::printf("%s generation %llu\n", word, static_cast<unsigned long long>(generation));
    } else {
      std::printf("%s\n", word);
    }
    std::fflush(stdout);
  }
  void On(const Happening& happening) {
    if (done()) return;
    expired_ = happening == kSessionEnded;
    denied_ = happening == kAccessLost;
    if (expired_ || denied_) return;
    Print(WordOf(happening), happening.generation);
    if ((happening & kOfTheNode) != 0) ++printed_;
    removed_ = happening == kRemoved;
  }
  bool expired() const { return expired_; }
  bool denied() const { return denied_; }
  bool done() const { return expired_ || denied_ || removed_ || (most_ != 0 && printed_ >= most_); }

 private:
  const bool json_;
  const std::string path_;
  const uint64_t most_;  // events of the node; 0: no limit
  uint64_t printed_ = 0;
  bool removed_ = false;
  bool expired_ = false;
  bool denied_ = false;
};

int RunWatch(const Context& context, const WatchArgs& args) {
  GlobalName target;
  if (auto failure = ParseTarget(args.path, &target)) return Report(context, *failure);
  EventPrinter printer(context.json, args.path, args.count);
  asio::io_context io;  // where events wait until the first line is printed
  absl::StatusOr<Session> session = OpenSession(context, target.cell);
  if (!session.ok()) return Finish(context, session.status());
  const auto tell = [&io, &printer](const Happening& happening) {
    asio::post(io, [&printer, happening] { printer.On(happening); });
  };
  const absl::StatusOr<Handle> node = Handle::Open(*session, FormatGlobalName(target.cell, target.path),
                                                   {.write = false, .events = kOfTheNode | kOfTheSession, .on_event = tell});
  if (!node.ok()) return Finish(context, node.status());
  AwaitSignal([&] { printer.Print("watching", node->generation()); }, [&printer] { return printer.done(); }, io);
  if (printer.denied()) return Finish(context, StatusOf(v1::PERMISSION_DENIED, args.path));
  if (!printer.expired()) return net_real::kExitOk;
  return Report(context,
                {net_real::kExitUnavailable, "session_expired", Problem::FromLine(session->status().why).cause,
                 "check the cell with 'bramah status', then retry; events may have been missed"});
}

}  // namespace

void AddWatchVerb(CLI::App& app, Context& context) {
  CLI::App* verb = app.add_subcommand("watch", "Print a node's events until it is removed or a signal arrives");
  auto args = std::make_shared<WatchArgs>();
  verb->add_option("path", args->path, "/ls/<cell>/...")->required()->type_name("PATH");
  verb->add_option("--count", args->count, "Exit after N events on the node")->type_name("N");
  verb->footer(
      "Prints 'watching', then one line per event: 'contents' (written), 'children' (a child was created, removed or\n"
      "written), 'locked' or 'removed'. Generations increase. Changes may be coalesced. After 'failed_over' or\n"
      "'events_lost', contents, children and removal are rechecked, but a lock acquisition may have been missed.");
  verb->callback([args, &context] { context.run = [args, &context] { return RunWatch(context, *args); }; });
}

}  // namespace bramah::cli
