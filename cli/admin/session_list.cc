#include "cli/admin/session_list.h"

namespace bramah::cli {

std::optional<Failure> ForEachSession(CellSession& session, const std::function<void(const v1::SessionState&)>& visit,
                                      bool* own_only, const std::function<void()>& after_page) {
  const uint64_t own = session.client().view().session.value();
  v1::Command question;
  question.set_kind(v1::GET_SESSIONS);
  for (;;) {
    v1::Outcome page;
    if (auto failure = session.Call(question, "the list of sessions", &page)) return failure;
    if (own_only != nullptr) *own_only = page.own_only();
    for (const v1::SessionState& state : page.sessions()) {
      if (state.session() != own) visit(state);
      question.set_other(state.session());
    }
    if (after_page) after_page();
    if (!page.more() || page.sessions().empty()) return std::nullopt;
  }
}

}  // namespace bramah::cli
