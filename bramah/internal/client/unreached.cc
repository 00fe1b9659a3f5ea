#include "bramah/internal/client/unreached.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/time.h"
#include "bramah/explanation.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/outcome_status.h"
#include "core/base/problem.h"

namespace bramah {
namespace {

bool IsOtherCell(const Sought& sought, const client::ClientView& view) {
  if (sought.cell == "local" || view.endpoints == nullptr) return false;
  bool any = false;
  for (const client::EndpointCell& endpoint : *view.endpoints) {
    if (endpoint.cell == sought.cell || (endpoint.cell.empty() && !endpoint.silent)) return false;
    any = any || !endpoint.cell.empty();
  }
  return any;
}

bool IsMistrusted(const client::ClientView& view) {
  return view.refusal != nullptr && view.refusal->code == v1::CERTIFICATE_REFUSED;
}

bool LacksResources(const client::ClientView& view) { return view.refusal != nullptr && view.refusal->code == v1::NO_RESOURCES; }

// "1s500ms"
std::string TextOf(Duration duration) {
  const absl::Duration all = absl::Nanoseconds(duration);
  const absl::Duration seconds = absl::Trunc(all, absl::Seconds(1));
  if (seconds == all) return absl::FormatDuration(all);
  return absl::StrCat(seconds == absl::ZeroDuration() ? "" : absl::FormatDuration(seconds), absl::FormatDuration(all - seconds));
}

}  // namespace

// One replica with a wrong clock is no reason to give up.
bool IsHopeless(const Sought& sought, const client::ClientView& view) {
  return IsOtherCell(sought, view) ||
         ((IsMistrusted(view) || LacksResources(view)) && view.refusal->times >= sought.endpoints.size());
}

absl::Status Unreached(const Sought& sought, const client::ClientView& view, const char* who) {
  if (IsOtherCell(sought, view)) {
    const auto spoke = [](const client::EndpointCell& endpoint) { return !endpoint.cell.empty(); };
    const std::string& peer = std::find_if(view.endpoints->begin(), view.endpoints->end(), spoke)->cell;
    return StatusWith(absl::StatusCode::kUnavailable, "wrong_cell",
                      absl::StrCat("the endpoints belong to cell '", peer, "', not '", sought.cell, "'"),
                      absl::StrCat("write /ls/", peer, "/... or pass that cell's endpoints"));
  }
  if (IsMistrusted(view)) {
    const auto [reason, remedy] = Problem::FromLine(view.refusal->reason, "see 'bramah cert show'");
    const std::string cause = absl::StrCat(view.refusal->endpoint, " cannot be used: ", reason);
    return StatusWith(absl::StatusCode::kPermissionDenied, "certificate_refused", cause, remedy);
  }
  if (LacksResources(view)) {
    const auto [cause, remedy] = Problem::FromLine(view.refusal->reason);
    return StatusWith(absl::StatusCode::kResourceExhausted, "no_resources", cause, remedy);
  }
  const std::string where = absl::StrJoin(sought.endpoints, ",");
  const std::string cause = absl::StrCat("no ", who, " answered at ", where, " within ", TextOf(sought.patience));
  return WithRefusal(StatusWith(absl::StatusCode::kDeadlineExceeded, "unavailable", cause,
                                "check that a majority of the replicas runs and can write ('bramah status'), or allow more time"),
                     view);
}

// "a:1 and b:1 to 'demo' (id 0123456789abcdef), c:1 to 'other'". Who knows no id is counted to the first cell of his name.
absl::Status MixedCells(const client::ClientView& view) {
  struct Group {
    client::EndpointCell first;
    std::string endpoints;
  };
  std::vector<Group> cells;
  std::vector<client::EndpointCell> endpoints = *view.endpoints;
  std::stable_partition(endpoints.begin(), endpoints.end(), [](const auto& endpoint) { return endpoint.cell_id != 0; });
  for (const client::EndpointCell& endpoint : endpoints) {
    if (endpoint.cell.empty()) continue;
    const auto same = std::find_if(cells.begin(), cells.end(), [&](const Group& group) {
      if (group.first.site.has_value() && endpoint.site.has_value() && group.first.site != endpoint.site) return false;
      return group.first.cell == endpoint.cell && (endpoint.cell_id == 0 || group.first.cell_id == endpoint.cell_id);
    });
    if (same == cells.end()) {
      cells.push_back({endpoint, endpoint.endpoint});
    } else {
      absl::StrAppend(&same->endpoints, " and ", endpoint.endpoint);
    }
  }
  std::string cause = absl::StrCat("the endpoints belong to ", cells.size(), " cells:");
  for (const Group& group : cells) {
    absl::StrAppend(&cause, &group == &cells.front() ? " " : ", ", group.endpoints, " to '", group.first.cell, "'");
    if (group.first.cell_id != 0) absl::StrAppend(&cause, " (id ", absl::Hex(group.first.cell_id, absl::kZeroPad16), ")");
    if (group.first.site.value_or(0) != 0) absl::StrAppend(&cause, " (moved or copied)");
  }
  return StatusWith(absl::StatusCode::kInvalidArgument, "mixed_cells", cause, "pass the endpoints of one cell");
}

absl::Status WithRefusal(const absl::Status& status, const client::ClientView& view) {
  if (view.refusal == nullptr || view.refusal->reason.empty()) return status;
  const Explanation before = Explain(status);
  const auto [cause, remedy] = Problem::FromLine(view.refusal->reason, before.remedy);
  const std::string who =
      view.refusal->code == v1::UNKNOWN_HOST || LacksResources(view) ? "" : view.refusal->endpoint + " says: ";
  return StatusWith(status.code(), before.word, absl::StrCat(before.cause, ", and ", who, cause), remedy);
}

absl::Status JudgeCellId(uint64_t id, const std::string& wanted) {
  if (wanted.empty() || id == 0 || IdText(id) == wanted) return absl::OkStatus();
  return StatusWith(absl::StatusCode::kUnavailable, "wrong_cell",
                    absl::StrCat("the cell at these endpoints has the id ", IdText(id), ", not ", wanted),
                    "correct the endpoints, or the id if the cell was restored");
}

}  // namespace bramah
