#include "sim/world/links.h"

#include <algorithm>
#include <utility>

#include "core/base/hash.h"
#include "sim/plan/streams.h"

namespace bramah::sim {

Links::Links(uint64_t seed, const v1::Network& network, uint32_t processes, uint32_t others, RegionMap regions)
    : seed_(seed),
      network_(network),
      regions_(std::move(regions)),
      processes_(processes),
      all_(processes + others),
      paths_(size_t{processes} * processes + (others == 0 ? 0 : size_t{all_} * all_)),
      repeats_(kRepeats) {}

uint64_t Links::Count(uint64_t key) {
  Repeat& repeat = repeats_[key % kRepeats];
  const uint32_t upper = static_cast<uint32_t>(key >> 32);
  if (repeat.key != upper) repeat = {upper, 0};
  return repeat.count++;
}

Duration Links::DrawDelay(uint64_t draw) const {
  Duration delay = Between(draw, network_.delay_min_ns(), network_.delay_max_ns());
  if (network_.late_ppm() > 0) {
    const uint64_t late = Scramble(draw ^ 1);
    if (Chance(late, network_.late_ppm())) delay += Between(Scramble(late), 0, network_.late_max_ns());
  }
  return delay;
}

Fate Links::Next(ProcessId from, ProcessId to, uint64_t hash) {
  const size_t link = Index(from, to);
  const uint64_t key = FoldHash(hash, link);
  const uint64_t draw = Draw(seed_, Stream::kFate, link, FoldHash(key, Count(key)));
  Fate fate;
  const Path path = InForce(link);
  if (path.hold > 0 && path.cuts == 0) {
    fate.delay = std::exchange(paths_[link].hold, 0) + regions_.Delay(from, to);
    fate.late = fate.held = true;
    return fate;
  }
  if (network_.loss_ppm() + network_.break_ppm() + network_.duplicate_ppm() > 0) {
    const uint64_t point = Below(Scramble(draw ^ 2), 1'000'000);
    const uint64_t lost = network_.loss_ppm();
    const uint64_t broken = lost + network_.break_ppm();
    fate.lost = point < lost;
    fate.breaks = !fate.lost && point < broken;
    fate.duplicate = !fate.lost && !fate.breaks && point < broken + network_.duplicate_ppm();
  }
  const Duration added = path.slow + regions_.Delay(from, to);
  fate.delay = added + DrawDelay(Scramble(draw ^ 3));
  fate.late = fate.delay > added + network_.delay_max_ns();
  if (fate.duplicate) fate.second_delay = added + DrawDelay(Scramble(draw ^ 4));
  return fate;
}

Duration Links::Delay(ProcessId from, ProcessId to, uint64_t key) const {
  const size_t link = Index(from, to);
  return InForce(link).slow + regions_.Delay(from, to) + DrawDelay(Draw(seed_, Stream::kDial, link, key));
}

bool Links::Stops(ProcessId from, ProcessId to, MessageKind kind) const {
  const Path path = InForce(Index(from, to));
  if (path.cuts > 0 || path.drops == 0) return path.cuts > 0;
  const auto drops = drops_.find({Index(from, to), kind});
  return drops != drops_.end() && drops->second > 0;
}

void Links::Drop(ProcessId from, ProcessId to, MessageKind kind, int by) {
  paths_[Index(from, to)].drops += by;
  drops_[{Index(from, to), kind}] += by;
}

void Links::Spare(const std::vector<ProcessId>& core) {
  for (Path& path : paths_) path.spared = false;
  for (const ProcessId from : core) {
    for (const ProcessId to : core) paths_[Index(from, to)].spared = true;
  }
}

void Links::Heal(Duration delay_max) {
  std::fill(paths_.begin(), paths_.end(), Path());
  drops_.clear();
  network_.set_loss_ppm(0);
  network_.set_duplicate_ppm(0);
  network_.set_break_ppm(0);
  network_.set_late_ppm(0);
  network_.set_delay_max_ns(std::min<int64_t>(network_.delay_max_ns(), delay_max));
  network_.set_delay_min_ns(std::min<int64_t>(network_.delay_min_ns(), network_.delay_max_ns()));
}

}  // namespace bramah::sim
