// Write throughput against the number of workers, each of which creates a file and waits [PML §8, Table 1].
#include <cstddef>
#include <map>
#include <memory>
#include <string>

#include "absl/strings/str_cat.h"
#include "papers/experiments/experiments.h"
#include "papers/harness/cell.h"

namespace bramah::papers {
namespace {

class Batching : public Experiment {
 public:
  void Declare(Parameters& parameters) override {
    parameters.AddTrials(10, 2, "Simulated seconds per point");
    cell_.sync = {10 * kMillisecond, 10 * kMillisecond};  // calibrated by the row with one worker
    cell_.Declare(parameters);
  }

  Figure Run(const Parameters& parameters) const override {
    const std::map<int, double> table = {{1, 91}, {10, 490}, {20, 640}};
    Panel panel{.title = "Files of 5 bytes", .x_label = "workers", .y_label = "files created per second"};
    double batched = 0;  // with the most workers
    double unbatched = 0;
    for (const bool batches : {true, false}) {
      for (const int workers : {1, 2, 3, 5, 7, 10, 15, 20}) {
        Point point{.series = batches ? "batching" : "one entry at a time", .x = 1.0 * workers};
        point.simulated = Throughput(parameters, workers, batches);
        if (batches && parameters.as_published() && table.contains(workers)) {
          // The paper's processors limit its throughput, and these take no time: the curves only cross.
          point.published = Published{.value = table.at(workers), .fitted = workers == 1};
        }
        panel.points.push_back(point);
        (batches ? batched : unbatched) = point.simulated;
      }
    }
    Figure figure{"Paxos Made Live, Table 1: batching", {panel}};
    if (parameters.as_published())
      figure.claims = {{"20 workers write over five times as fast with batching", batched > 5 * unbatched}};
    return figure;
  }

 private:
  static Task CreateFiles(Client& client, int worker, int& created) {
    co_await client.Call(v1::OPEN_SESSION);
    v1::Command create;
    create.set_kind(v1::SET_CONTENTS_AT);
    create.set_open_flags(v1::OPEN_MAY_CREATE);
    create.set_contents("bytes");
    for (size_t file = 0;; ++file) {
      create.set_path(absl::StrCat("/w", worker, "-", file));
      const v1::Outcome outcome = co_await client.Call(create);
      if (outcome.created()) {
        ++created;
      } else {
        co_await client.Sleep(10 * kMillisecond);  // a new cell takes a moment to enable calls by path [D-67]
      }
    }
  }

  double Throughput(const Parameters& parameters, int workers, bool batches) const {
    v1::Plan plan = cell_.Plan(parameters.seed(), workers);
    if (!batches) {
      plan.mutable_knobs()->set_append_entries_max(1);
      plan.mutable_knobs()->set_append_inflight_max(1);
    }
    int created = 0;
    Cell cell(plan, {});
    for (int worker = 0; worker < workers; ++worker) CreateFiles(cell.client(worker), worker, created);
    cell.RunUntil("its first files", [&] { return created >= 5 * workers; });
    created = 0;
    cell.RunFor(parameters.trials() * kSecond);
    return 1.0 * created / parameters.trials();
  }

  CellParameters cell_;
};

}  // namespace

std::unique_ptr<Experiment> MakeBatching() { return std::make_unique<Batching>(); }

}  // namespace bramah::papers
