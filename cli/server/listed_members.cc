#include "cli/server/listed_members.h"

#include <algorithm>

#include "cli/server/asking.h"

namespace bramah::cli {

using net_real::ListedCell;

ListedMembers::ListedMembers(const net_real::ServerOptions& options) : cell_(options.cell) {
  for (const auto& [id, endpoint] : options.members.empty() ? options.listed : options.members) endpoints_.push_back(endpoint);
  if (options.tls.empty()) return;
  tls_ = std::make_shared<net_real::TlsDirectory>();
  // The replica has just opened the same directory, and reports what is wrong with it.
  if (tls_->Open(options.tls, {cell_, options.id, options.certificate_grace}).has_value()) tls_ = nullptr;
}

// A replica that is ready otherwise has a master, so at most a minority of its members' endpoints lead to another cell.
bool ListedMembers::AreInDoubt(const v1::StatusReply& own) const {
  const auto is_unknown = [&members = own.configuration().members()](const std::string& endpoint) {
    return std::ranges::find(members, endpoint, &v1::Member::endpoint) == members.end();
  };
  const auto doubtful = std::ranges::count_if(endpoints_, is_unknown) + (own.configuration().members_size() - 1) / 2;
  return endpoints_.size() > 1 && 2 * doubtful > std::ssize(endpoints_);
}

void ListedMembers::Ask(const v1::StatusReply& own) {
  if (own.cell_id() == 0) return;
  const auto is_foreign = [&](const net_real::ReplicaStatus& other) {
    return other.reachable && other.reply.cell_id() != 0 && (other.reply.cell_id() != own.cell_id() || other.cell != cell_);
  };
  const auto foreign = AreInDoubt(own) ? std::ranges::count_if(AskAsReplica(endpoints_, kSecond, tls_), is_foreign) : 0;
  found_ = 2 * foreign > std::ssize(endpoints_) ? ListedCell::kOther : ListedCell::kOwn;
}

ListedCell ListedMembers::CellOf(const v1::StatusReply& own) const { return AreInDoubt(own) ? found_.load() : ListedCell::kOwn; }

}  // namespace bramah::cli
