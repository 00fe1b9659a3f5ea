#include "cell_map.h"

#include <google/protobuf/util/json_util.h>

#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

namespace gikv {

std::string DirectoryOf(int worker) { return absl::StrCat(kRoot, "/Worker/", worker); }

template <class What>
std::string ToFile(const What& what) {
  std::string contents;
  return google::protobuf::util::MessageToJsonString(what, &contents).ok() ? contents : "";
}
template std::string ToFile(const Ring&);
template std::string ToFile(const View&);

template <class What>
What FromFile(const std::string& contents) {
  google::protobuf::util::JsonParseOptions options;
  options.ignore_unknown_fields = true;  // of a later release
  What what;
  if (!google::protobuf::util::JsonStringToMessage(contents, &what, options).ok()) what.Clear();
  return what;
}
template Ring FromFile(const std::string&);
template View FromFile(const std::string&);

void CellMap::Follow() {
  ring_file_ = process_.keeper().Follow(kRoot + "/Ring", [this](const absl::StatusOr<bramah::File>& file) {
    if (!file.ok() && !absl::IsNotFound(file.status())) return;
    ring_ = file.ok() ? FromFile<Ring>(file->contents) : Ring();
    ring_generation_ = file.ok() ? file->generation : 0;
    placement_ = Placement(ring_);
  });
  tree_.emplace(process_.keeper(), kRoot + "/Worker", [this](const std::string& name, const auto& node) {
    const std::pair<std::string, std::string> parts = absl::StrSplit(name, absl::MaxSplits('/', 1));
    int worker = 0;
    if (!absl::SimpleAtoi(parts.first, &worker)) return;
    if (parts.second.empty() && !node.has_value()) return static_cast<void>(workers_.erase(worker));
    Worker& known = workers_[worker];
    if (parts.second == "ViewServer") known.view_server = node.has_value();
    if (parts.second == "Primary") known.view = node.has_value() ? FromFile<View>(node->contents) : View();
  });
}

std::vector<int> CellMap::workers() const {
  std::vector<int> numbers;
  for (const auto& [number, worker] : workers_) numbers.push_back(number);
  return numbers;
}

bool CellMap::HasViewServer(int worker) const {
  const auto known = workers_.find(worker);
  return known != workers_.end() && known->second.view_server;
}

const View& CellMap::ViewOf(int worker) const {
  static const View kNone;
  const auto known = workers_.find(worker);
  return known == workers_.end() ? kNone : known->second.view;
}

std::string CellMap::PrimaryOf(int worker) const {
  const View& view = ViewOf(worker);
  return view.members().empty() ? "" : view.members(0);
}

}  // namespace gikv
