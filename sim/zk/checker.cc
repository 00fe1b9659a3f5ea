#include "sim/zk/checker.h"

#include <algorithm>
#include <iterator>
#include <set>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

std::string EntryText(Position zxid) { return absl::StrCat("entry ", zxid.value() & 0xffff'ffff'ffffU); }

}  // namespace

void ZkChecker::Report(uint32_t client, const ZkFinding& finding, std::vector<Witness> witnesses, uint32_t rival) {
  // A restore ends the excuse of a forked cell, whose frames may still be on their way, and whose clients still trust their locks.
  const bool former_holders =
      rival != 0 && !IsOfCurrentCell(clients_[client].session) && !IsOfCurrentCell(clients_[rival].session);
  const bool of_former_cell = former_holders || clients_[client].connection <= connections_before_restore_;
  if (of_former_cell && reporter_->UsesFormerExcuse(finding.checker, restored_at_)) return;
  reporter_->Report(finding.checker, context_.now(), absl::StrCat("the ZooKeeper client c", client, " ", finding.what),
                    {Subject::Client(client), Subject::Client(rival == 0 ? client : rival)}, std::move(witnesses));
}

std::vector<Witness> ZkChecker::WitnessesOf(const Sent& sent) const {
  std::vector<Witness> witnesses;
  if (const auto shown = first_shown_.find(sent.shown); shown != first_shown_.end()) {
    const auto [at, client] = shown->second;
    witnesses.push_back({at, Subject::Client(client), "gets a response as of " + EntryText(sent.shown)});
  }
  witnesses.push_back({sent.at, Subject::Client(sent.client), "sends its " + ZkRequestText(sent.request)});
  return witnesses;
}

// ------------------------------------------------------------------------------------------------------------------ the cell

void ZkChecker::Restored(const zk::Store* from) {
  models_.push_back(from == nullptr ? ZkModel() : ZkModel(from->tree()));
  connections_before_restore_ = connections_;
  restored_at_ = context_.now();
}

void ZkChecker::Applied(Position zxid, const v1::Command& command) {
  const SessionId id(command.session());
  const auto session = sessions_.find(id);
  if (command.kind() == v1::CLOSE_SESSION && session != sessions_.end() && !session->second.evicted_at)
    session->second.evicted_at = zxid;
  zk::Transaction transaction;
  if (command.kind() != v1::ZOOKEEPER || !zk::Decode(command.contents(), transaction)) return;
  if (transaction.kind == zk::Transaction::kPart) {
    if ((transaction.place & zk::Transaction::kFirstPart) != 0) parts_.clear();
    parts_ += transaction.part;
    if ((transaction.place & zk::Transaction::kLastPart) == 0) return;
    if (!zk::Decode(parts_, transaction))
      return reporter_->Report("zk.order", context_.now(), "the parts up to " + EntryText(zxid) + " are no transaction");
  }
  if (transaction.date_ms > DateAt(context_.now()))
    reporter_->Report("zk.linearizable", context_.now(), EntryText(zxid) + " has a date in the future");
  if (transaction.kind == zk::Transaction::kOpen) {
    sessions_[SessionId(zxid.value())] = {.cell = models_.size() - 1, .timeout_ms = transaction.timeout_ms};
  } else if (transaction.kind == zk::Transaction::kResume) {
    sessions_[id].timeout_ms = transaction.timeout_ms;
  } else if (transaction.kind == zk::Transaction::kReap) {
    for (const zk::Operation& operation : transaction.operations) Reap(zxid, std::string(operation.path), transaction.date_ms);
  } else if (command.seq() != 0) {
    ApplyWrite(zxid, id, static_cast<int32_t>(command.seq()), transaction);
  } else if (transaction.kind == zk::Transaction::kEnd) {
    EndSession(zxid, id);
  }
}

void ZkChecker::Reap(Position zxid, const std::string& path, int64_t date_ms) {
  const auto node = models_.back().nodes().find(path);
  const auto later = masters_.lower_bound(zxid);
  if (node != models_.back().nodes().end() && node->second.ttl_ms > 0 && later != masters_.begin()) {
    const auto [inherited, since] = *std::prev(later);
    reporter_->Judged("zk.session");
    if (node->second.mzxid <= inherited && context_.now() - since < context_.ttl_respite) {
      reporter_->Report("zk.session", context_.now(),
                        absl::StrCat("a master deletes ", path, " for its TTL only ", TimeText(context_.now() - since),
                                     " after it began to serve, before its owner could write it"));
    }
  }
  models_.back().Reap(zxid, path, date_ms);
}

void ZkChecker::ApplyWrite(Position zxid, SessionId id, int32_t xid, const zk::Transaction& transaction) {
  Sent& sent = sent_.at(static_cast<size_t>(xid) - 1);
  Session& session = sessions_[id];
  const auto report = [&](const char* what) {
    Report(sent.client, {"zk.order", absl::StrCat("has its ", ZkRequestText(sent.request), what)}, WitnessesOf(sent));
  };
  sent.applied = zxid;
  if (session.ended_at.has_value()) {
    sent.answer = {zk::Error::kSessionExpired};
    return;
  }
  if (sent.rejected) report(" applied after its connection had to end");
  if (xid <= session.latest_write) report(" applied twice, or after a later write");
  if (sent.write_before != 0 && sent.write_before != session.latest_write) report(" applied without the write before it");
  if (sent.connection < session.connection) report(" applied after it was answered on a newer connection");
  session.latest_write = xid;
  if (sent.request.op == zk::OpCode::kCloseSession) return EndSession(zxid, id);
  if (transaction.date_ms < DateAt(sent.at)) report(" dated before it was sent");
  ZkModel::Writer writer{zxid, id, sent.caller, transaction.date_ms, context_.ephemerals_max};
  writer.ttls = context_.ttls;
  const auto refused = std::ranges::find(transaction.operations, zk::Error::kSystemError, &zk::Operation::refusal);
  const bool may_grow = refused != transaction.operations.end() && refused->kind != zk::Operation::kDelete;
  if (may_grow && context_.may_be_full)
    writer.full_at = static_cast<size_t>(refused - transaction.operations.begin());
  sent.answer = models_.back().Write(writer, sent.request);
}

void ZkChecker::EndSession(Position zxid, SessionId id) {
  Session& session = sessions_[id];
  if (session.ended_at.has_value()) return;
  session.ended_at = session.client == 0 ? kNever : context_.clock_of(session.client);
  models_.back().EndSession(zxid, id);
  const auto client = clients_.find(session.client);
  if (client != clients_.end() && client->second.session == id) CheckBeliefs(session.client);
}

void ZkChecker::Look(const zk::Store& store) {
  models_.back().LearnRestoreZxids(store.tree());
  std::map<std::string, SessionId> expected;
  for (const auto& [path, node] : models_.back().nodes()) {
    if (node.owner) expected[path] = node.owner;
  }
  std::string wrong;
  for (const auto& [id, node] : store.tree().nodes()) {
    if (!node->owner) continue;
    const std::string path = store.tree().PathOf(*node);
    const auto known = expected.extract(path);
    if (known.empty() || known.mapped() != node->owner)
      wrong = path + " is in the cell, but its session has ended or never created it";
  }
  if (!expected.empty()) wrong = expected.begin()->first + " is missing, although its session is alive";
  reporter_->Judged("zk.ephemeral_lifetime");
  if (!wrong.empty()) reporter_->Report("zk.ephemeral_lifetime", context_.now(), "the ephemeral znode " + wrong);
  if (const std::string part = HiddenMistakeIn(store); !part.empty())
    reporter_->Report("zk.linearizable", context_.now(), "the cell differs from the model in " + part);
}

std::string ZkChecker::HiddenMistakeIn(const zk::Store& store) {
  uint64_t bytes = 0;
  size_t ephemerals = 0;
  for (const auto& [path, expected] : models_.back().nodes()) {
    const zk::Znode* const node = store.tree().Find(path);
    if (node == nullptr || node->child_count() != expected.children.size() || node->container != expected.container ||
        std::cmp_not_equal(node->ttl_ms, expected.ttl_ms))
      return "the znode " + path;
    bytes += node->name.size() + node->data.size() + node->acl.size();
    ephemerals += expected.owner ? 1 : 0;
  }
  if (bytes != store.tree().bytes() || ephemerals != store.ephemeral_count()) return "its totals of znodes";
  std::set<std::string_view> passwords;
  for (const auto& [id, session] : store.sessions()) {
    const Session& expected = sessions_[id];
    const bool password_is_unique = passwords.insert(session->password).second;
    if (session->timeout_ms != expected.timeout_ms || session->evicted != static_cast<bool>(expected.evicted_at) ||
        (expected.client != 0 && session->principal != ZkPrincipalOf(expected.client)) ||
        session->certified != context_.certificates || !password_is_unique)
      return "the session of " + EntryText(Position(id.value()));
  }
  return "";
}

// ------------------------------------------------------------------------------------------------------------------- clients

void ZkChecker::Connecting(uint32_t number, SessionId session) {
  Client& client = clients_[number];
  if (!session) client = Client();
  client.session = session;
  client.connection = ++connections_;
  client.caller = {number, context_.certificates, number == context_.superuser};
  client.caller.super_login = context_.super_login;
  client.latest_write = 0;
  client.rejected = false;
  client.unanswered.clear();
  client.watches = ZkWatchChecker();
}

void ZkChecker::Connected(uint32_t number, SessionId given) {
  Client& client = clients_[number];
  const SessionId asked = std::exchange(client.session, given);
  if (!given) {
    client.believes_until = INT64_MIN;
    const bool lives = asked && IsOfCurrentCell(asked) && !sessions_[asked].ended_at.has_value();
    if (lives) Report(number, {"zk.session", "is notified that its session has expired, but the session is alive"});
    return;
  }
  if (asked && given != asked) Report(number, {"zk.session", "asked to resume its session, and was given another"});
  if (!IsOfCurrentCell(given) && client.connection > connections_before_restore_)
    Report(number, {"zk.session", "has resumed a session from before the restore"});
  sessions_[given].client = number;
  sessions_[given].connection = client.connection;
}

int32_t ZkChecker::Sending(uint32_t number, const ZkRequest& request) {
  Client& client = clients_[number];
  if (client.unanswered.empty() && client.watches.Bytes() > context_.watch_bytes_max) client.rejected = true;
  sent_.push_back({number, request, client.connection, client.caller, client.latest_write, shown_, client.rejected,
                   context_.now()});
  const auto xid = static_cast<int32_t>(sent_.size());
  client.unanswered.push_back(xid);
  if (IsZkWrite(request)) client.latest_write = xid;
  if (request.op == zk::OpCode::kAuth && request.scheme == "digest") client.caller.authenticated = true;
  if (request.proves) client.caller.sasl = true;
  if (request.fails) client.rejected = true;
  return xid;
}

void ZkChecker::Received(uint32_t client, ZkEvent event) {
  reporter_->Judged("zk.watch_order");
  clients_[client].watches.Received(std::move(event));
}

void ZkChecker::Answered(uint32_t number, int32_t xid, Position zxid, const ZkAnswer& answer) {
  Client& client = clients_[number];
  reporter_->Judged("zk.order");
  if (client.unanswered.empty() || client.unanswered.front() != xid) {
    return Report(number, {"zk.order", "got a response that does not match its oldest request"});
  }
  client.unanswered.pop_front();
  const Sent& sent = sent_[static_cast<size_t>(xid) - 1];
  if (sent.rejected) return Report(number, {"zk.order", "got a response after its connection had to end"});
  if (const ZkRequest& request = sent.request; request.op == zk::OpCode::kSasl) {
    ZkAnswer expected{request.fails ? zk::Error::kAuthFailed : zk::Error::kOk};
    zk::JuteWriter out(&expected.body);
    if (request.data && !request.fails) {
      out.Text(*request.data);
    } else {
      out.Null();
    }
    if (answer != expected) Report(number, {"zk.linearizable", "got the wrong SASL response"});
    return;
  }
  if (const auto finding = JudgeResponse(client, sent, zxid, answer)) Report(number, *finding, WitnessesOf(sent));
  client.seen = zxid;
  if (zxid > shown_) first_shown_.try_emplace(zxid, context_.now(), number);
  shown_ = std::max(shown_, zxid);
}

std::optional<ZkFinding> ZkChecker::JudgeResponse(Client& client, const Sent& sent, Position zxid, const ZkAnswer& answer) {
  const ZkRequest& request = sent.request;
  const auto finding = [&](std::string_view checker, const std::string& what) {
    return ZkFinding{checker, absl::StrCat("had its ", ZkRequestText(request), " answered as of ", EntryText(zxid), what)};
  };
  const bool writes = IsZkWrite(request);
  if (zxid < client.seen) return finding("zk.order", ", after a response as of " + EntryText(client.seen));
  reporter_->Judged("zk.linearizable");
  if (writes && zxid != sent.applied) return finding("zk.linearizable", ", which is not that write");
  if (zxid < sent.shown) {
    return finding("zk.linearizable", ", although a client had seen " + EntryText(sent.shown) + " before it was sent");
  }
  const Position evicted_at = sessions_[client.session].evicted_at;
  if (evicted_at && zxid >= evicted_at) return finding("zk.session", ", although an operator had ended the session");
  const ZkModel& model = models_[sessions_[client.session].cell];
  const ZkAnswer expected = writes ? sent.answer : model.Read(zxid, client.session, sent.caller, request).value_or(answer);
  if (answer != expected) {
    return finding("zk.linearizable", answer.error == expected.error
                                          ? " with the wrong data or stats"
                                          : absl::StrCat(" with the code ", static_cast<int>(answer.error), " instead of ",
                                                         static_cast<int>(expected.error)));
  }
  reporter_->Judged("zk.watch_kept", request.watches.size());
  return client.watches.Answered(model, zxid, sent.caller, request, answer.error);
}

void ZkChecker::Visited(uint32_t client, std::string_view sent, std::string_view response) {
  zk::JuteReader in(sent);
  in.Long();
  if (const int64_t seen = in.Long(); in.ok()) {
    // The refusal has an empty session and password, and the read-only flag of the request. It may come in pieces.
    const std::string refusal = std::string("\0\0\0\x25", 4) + std::string(19, '\0') + '\x10' + std::string(17, '\0');
    if (seen == 0 && refusal.find(response) != refusal.npos) return;
    return Report(client, {"zk.session", "is not refused for a wrong password or principal, or a zxid of another cell"});
  }
  if (sent.size() != 4) return Report(client, {"zk.order", "got a response to bytes that are no request"});
  const bool right = sent == "ruok"   ? response == "imok"
                     : sent == "isro" ? response == "rw" || response == "null"
                                      : response.ends_with('\n');
  if (!right) Report(client, {"zk.linearizable", "got a malformed response to " + std::string(sent)});
}

void ZkChecker::Believes(uint32_t client, Time until) {
  clients_[client].believes_until = until;
  CheckBeliefs(client);
}

void ZkChecker::Trusts(uint32_t client, Time until) {
  clients_[client].trusts_until = until;
  CheckBeliefs(client);
}

void ZkChecker::Holds(uint32_t client, const std::string& lock) {
  clients_[client].lock = lock;
  clients_[client].locked_at = context_.now();
  CheckBeliefs(client);
}

void ZkChecker::CheckBeliefs(uint32_t number) {
  const Client& client = clients_[number];
  if (!client.session) return;
  const std::optional<Time> ended_at = sessions_[client.session].ended_at;
  reporter_->Judged("zk.session");
  const Time until = std::max(client.believes_until, client.trusts_until);
  if (ended_at.has_value() && *ended_at < until) {
    const bool by_frame = *ended_at >= client.believes_until;
    const std::string early = TimeText((by_frame ? until : client.believes_until) - *ended_at);
    Report(number, by_frame ? ZkFinding{"zk.session/heard", "trusts its session for " + early + " after it has ended"}
                            : ZkFinding{"zk.session", "lost its session " + early + " before its timeout"});
    // Reported once, under the excuses that are in force now. The trust in a later frame is judged again.
    if (!by_frame) sessions_[client.session].ended_at = kNever;
  }
  if (client.lock.empty() || until <= context_.clock_of(number)) return;
  reporter_->Judged("zk.lock_exclusion");
  for (const auto& [other, rival] : clients_) {
    if (other == number || rival.lock != client.lock) continue;
    if (std::max(rival.believes_until, rival.trusts_until) <= context_.clock_of(other)) continue;
    const bool by_frame = client.believes_until <= context_.clock_of(number) || rival.believes_until <= context_.clock_of(other);
    Report(number,
           {by_frame ? "zk.lock_exclusion/heard" : "zk.lock_exclusion",
            absl::StrCat("believes that it holds ", client.lock, ", and so does c", other)},
           {{rival.locked_at, Subject::Client(other), "gets the lock", rival.lock}}, other);
  }
}

}  // namespace bramah::sim
