#include "core/client/calls/listing.h"

namespace bramah::client {

Listing::Progress Listing::Take(const v1::Outcome& page, v1::Command& question) {
  const bool changed = page.instance() != names_.instance() || page.children_changed() != names_.children_changed();
  int before = 0;
  if (question.after().empty()) {
    torn_ = false;
    first_page_at_ = page.children_changed();
    names_ = page;
  } else if (changed && restarts_ < kListingRestartsMax) {
    ++restarts_;
    question.clear_after();
    return Progress::kMore;
  } else {
    torn_ = torn_ || changed;
    google::protobuf::RepeatedPtrField<v1::ChildStat> names;
    names.Swap(names_.mutable_children());
    before = names.size();
    for (const v1::ChildStat& child : page.children()) {
      if (child.name() > question.after()) *names.Add() = child;
    }
    names_ = page;  // all but the names is as it was last
    names_.mutable_children()->Swap(&names);
  }
  const bool grew = names_.children_size() > before;
  names_.clear_more();
  if (torn_) names_.set_torn_since(first_page_at_);
  if (!page.more()) return Progress::kWhole;
  if (!grew) return Progress::kStuck;
  question.set_after(names_.children(names_.children_size() - 1).name());
  return Progress::kMore;
}

}  // namespace bramah::client
