#include "sim/check/data/event_delivery.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace bramah::sim {

std::optional<std::string> FindUntold(const cell::CellView& cell, const client::ClientView& client) {
  for (const client::Watch& watch : *client.watches) {
    const auto untold = [&watch](const auto&... what) {
      return absl::StrCat("through handle ", watch.handle.value(), " that ", what...);
    };
    const auto node = std::ranges::find(cell.nodes, watch.instance, &cell::NodeView::instance);
    if (watch.gone) continue;
    if (node == cell.nodes.end()) {
      if ((watch.events & v1::EVENT_HANDLE_INVALID) != 0) return untold("its node was deleted");
    } else if ((watch.events & v1::EVENT_CONTENTS) != 0 && watch.content_generation != node->content_generation) {
      return untold(node->path, " is at content generation ", node->content_generation, ", not ", watch.content_generation);
    } else if ((watch.events & v1::EVENT_CHILDREN) != 0 && watch.children_changed != node->children_changed) {
      return untold("the children of ", node->path, " have changed");
    }
  }
  return std::nullopt;
}

}  // namespace bramah::sim
