#include "cli/base/zookeeper_text.h"

#include "absl/strings/str_cat.h"
#include "ui/terminal/text.h"

namespace bramah::cli {

std::string ZooKeeperText(const v1::StatusReply& reply) {
  const v1::ZooKeeperState& state = reply.zookeeper();
  std::string text;
  if (!state.endpoint().empty()) {
    text = absl::StrCat("ZooKeeper port ", Escaped(state.endpoint()), ", connections: ", state.connections());
    if (WaivesTls(reply)) absl::StrAppend(&text, ", admits plaintext as '", Escaped(state.plaintext_principal()), "'");
  }
  if (reply.role() != "leader" || state.znodes() == 0) return text;
  return absl::StrCat(text, text.empty() ? "" : "; ", "znodes: ", state.znodes(), ", ZooKeeper sessions: ", state.sessions(),
                      ", watches: ", state.watches());
}

std::string ZooKeeperText(const v1::SessionState& state) {
  const char* const remark = state.ending() ? ", ends" : state.address().empty() ? ", disconnected" : "";
  return absl::StrCat("ZooKeeper, ephemerals: ", state.ephemerals(), ", watches: ", state.watches(), remark);
}

bool WaivesTls(const v1::StatusReply& reply) {
  return reply.tls().mode() == "require" && !reply.zookeeper().plaintext_principal().empty();
}

}  // namespace bramah::cli
