#include "core/replica/master/master.h"

#include <algorithm>

#include "core/api/command_kinds.h"
#include "core/api/features.h"
#include "core/api/path.h"
#include "core/base/check.h"
#include "core/replica/clients/channels.h"
#include "core/replica/clients/rights.h"
#include "core/zk/service.h"

namespace bramah::replica {
namespace {

// A client takes no more at once.
constexpr int kItemsPerReply = 256;
// The sequencers of so many grants might not fit into a frame.
constexpr size_t kSequencerBytesPerReply = 64 << 10;

v1::Code TooMuch(const v1::Command& command, uint64_t encoded_bytes) {
  if (encoded_bytes > kCommandBytesMax) return v1::TOO_LARGE;
  size_t bytes = command.contents().size();
  for (const auto* parts : {&command.guards(), &command.parts(), &command.otherwise()}) {
    if (parts->size() > kBatchPartsMax) return v1::TOO_MANY_PARTS;
    size_t of_parts = 0;
    for (const v1::Command& part : *parts) of_parts += part.contents().size();
    bytes = std::max(bytes, of_parts);
  }
  return bytes > kContentBytesMax ? v1::TOO_LARGE : v1::OK;
}

// A command whose first copy was applied is not checked again: the right may have been withdrawn since.
v1::Code CheckOperatorsRight(const MasterContext& m, const ServerConfig& config, const v1::Command& command) {
  if (RowOf(command.kind()).right != Right::kOperate) return v1::OK;
  BRAMAH_CHECK(m.cell.HasSession(SessionId(command.session())));
  const session::Session& session = *m.cell.FindSession(SessionId(command.session()));
  if (session.results.Find(RequestSeq(command.seq())) != nullptr) return v1::OK;
  const v1::Code code = IsOperator(config, m.cell, session.principal()) ? v1::OK : v1::PERMISSION_DENIED;
  RecordOperator(session.principal(), session.id(), command.kind(), code, m.ctx.out);
  return code;
}

// OK, or why no log entry is spent on the command. No copy of what is refused can be in the log: a cell keeps the features that
// it had once, and only a command without a copy there `outgrows` the volume. A recovering master holds the command until the
// cell has the baseline.
v1::Code WhyNoEntry(const MasterContext& m, const ServerConfig& config, const v1::Command& command, uint64_t bytes,
                    RefusedCommands& refused, bool outgrows) {
  refused.Trim(RequestSeq(command.first_outstanding()));
  const RequestSeq seq(command.seq());
  if (const v1::Code before = refused.Find(seq); before != v1::OK) return before;
  const bool supported = (FeaturesFor(command) & ~(m.cell.features() | kBaseline)) == 0;
  v1::Code code = CheckOperatorsRight(m, config, command);
  if (code == v1::OK) code = supported ? TooMuch(command, bytes) : v1::UNSUPPORTED;
  if (code == v1::OK && outgrows) code = v1::CELL_FULL;
  if (code != v1::OK) refused.Add(seq, code);
  return code;
}

v1::ItemKind ItemOf(v1::EventKind kind) {
  switch (kind) {
    case v1::EVENT_CONTENTS:
      return v1::ITEM_CONTENTS;
    case v1::EVENT_CHILDREN:
      return v1::ITEM_CHILDREN;
    case v1::EVENT_HANDLE_INVALID:
    case v1::EVENT_DENIED:
      return v1::ITEM_HANDLE_INVALID;
    case v1::EVENT_LOCK_ACQUIRED:
      return v1::ITEM_LOCK_ACQUIRED;
    case v1::EVENT_LOCK_REQUESTED:
      return v1::ITEM_LOCK_REQUESTED;
    case v1::EVENT_LOCK_RELEASED:
      return v1::ITEM_LOCK_RELEASED;
    default:
      return v1::ITEM_UNKNOWN;
  }
}

void AddMembers(const MasterContext& m, v1::Located& located) {
  for (const v1::Member& member : m.raft.configuration().members()) {
    std::string endpoint = m.site.EndpointOf(m.raft.configuration(), member);
    if (!endpoint.empty()) located.add_members(std::move(endpoint));
  }
}

// If some are left over, the next KeepAlive is answered at once.
void AddItems(const cell::Cell& cell, SessionId session, ItemQueue& items, v1::KeepAliveReply& reply) {
  size_t sequencer_bytes = 0;
  for (const ItemQueue::Entry& entry : items.entries()) {
    if (reply.items_size() == kItemsPerReply || sequencer_bytes >= kSequencerBytesPerReply) break;
    v1::SessionItem& item = *reply.add_items() = entry.item;
    items.Sent(item.number());
    if (item.kind() != v1::ITEM_LOCK_GRANTED) continue;
    item.set_sequencer(cell.SequencerOf(session, HandleId(item.handle()), Position(item.generation())));
    sequencer_bytes += item.sequencer().size();
  }
}

// Of the list of members, as clients name it; 1 would say that there is none.
uint64_t MembersVersion(const raft::Raft& raft) { return raft.configured_at().value() + 2; }

}  // namespace

Duration LeaseMax(const raft::Raft& raft, const cell::Cell& cell) {
  return std::max<Duration>(raft.configuration().lease_ns(), cell.lease_max());
}

Master::Master(const ServerConfig* config)
    : config_(config),
      length_(config->keepalive_spacing),
      overload_(config->admission.overload),
      caches_(config->session_cache_max, config->cache_max),
      writes_(config),
      creations_(config->requests_inflight_max) {}

void Master::Recover(Epoch epoch) {
  BRAMAH_CHECK(phase_ == Phase::kNone);
  phase_ = Phase::kRecovering;
  epoch_ = epoch;
}

void Master::TakeOver(MasterContext& m) {
  BRAMAH_CHECK(phase_ == Phase::kRecovering && m.raft.role() == raft::Role::kLeader);
  taken_over_ = true;
  epoch_index_ = m.applied;
  awake_at_ = m.ctx.now;
  const Duration least = m.raft.configuration().lease_ns();
  leases_.Configure(least, config_->keepalive_margin, config_->session_items_max);
  length_.TakeOver(m.ctx.now, least, leases_.margin(), LeaseMax(m.raft, m.cell));
  // L3, L8: from now on, the longest lease that any predecessor may have granted.
  leases_.SetLength(length_.granted());
  m.ctx.out.Event(CoreEvent::kMasterRecovering).epoch = epoch_;
  for (const SessionId session : m.cell.Sessions()) {
    leases_.Open(m.ctx.now, session, m.cell.FindSession(session)->lease());
    if (m.cell.Caches(session)) unflushed_.insert(session);
    const session::Session& inherited = *m.cell.FindSession(session);
    // Its rights are in the log and in its handles, so they end only with it [D-75].
    const bool demoted = inherited.Is(session::Session::kSuperuser) && inherited.principal() != config_->superuser;
    if (!inherited.Is(session::Session::kClosing) && !demoted) continue;
    m.ctx.out.probes().Reach(PROBE(kEvictionInherited));
    CloseSession(m, session, v1::END_BY_OPERATOR);
  }
  SOMETIMES(m.ctx.out.probes(), kFailOverBarrier, !unflushed_.empty());
  AdmitFeatures(m);
  ServeIfFlushed(m);
}

// After a pause the first input need not be a timer, so the time since the last step counts too.
Duration Master::NoticeWait(MasterContext& m, Duration late) {
  if (!taken_over_) return 0;
  const Duration still = m.ctx.now - std::exchange(awake_at_, m.ctx.now);
  const Duration idle = std::min(m.raft.HeartbeatInterval(), m.zookeeper.step_every());  // between the steps of an idle master
  const Duration pause = still > idle + idle / 2 ? still : 0;
  if (pause == 0 && late == 0) return 0;
  overload_.Report(admission::Scope::kAll, m.ctx.now, std::max(pause, late));
  if (pause > leases_.margin() / 2) m.ctx.out.Event(CoreEvent::kStoodStill).time = pause;
  return pause;
}

void Master::ServeIfFlushed(MasterContext& m) {
  if (phase_ != Phase::kRecovering || !taken_over_ || !unflushed_.empty() || m.ctx.now < OpensAt(m)) return;
  if (!HasBaseline(m.cell.features())) return;
  phase_ = Phase::kServing;
  writes_.Wake();
  m.ctx.out.Event(CoreEvent::kMasterServing).epoch = epoch_;
  for (const Creation& early : creations_.TakeDeferred()) {
    if (TakesOver(m, early)) Create(m, early);
  }
}

Time Master::OpensAt(const MasterContext& m) const {
  const Time opens_at = m.raft.configuration().opens_at_ns();
  return opens_at == 0 ? INT64_MIN : m.raft.WhenClusterTime(opens_at);
}

void Master::FitLeases(MasterContext& m) {
  const size_t sessions = leases_.size() - leases_.chosen_count() - leases_.parked_count();
  const Duration lease_max = length_.Fit(m.ctx.now, sessions, leases_.holder_count());
  leases_.SetLength(length_.granted());
  if (lease_max == 0) return;
  m.ctx.out.Event(CoreEvent::kLeaseMaxProposed).time = lease_max;
  v1::Command command;
  command.set_kind(v1::SET_LEASE_MAX);
  command.set_lease_max_ns(lease_max);
  m.raft.Propose(m.ctx, raft::EntryKind::kCommand, command.SerializeAsString());  // refused: the mastership is over
}

// The baseline waits for no member: a replica without it cannot receive the entry from any leader [D-66]. Nor may it wait for the
// caches of sessions, as an entry with a later feature may have to.
void Master::AdmitFeatures(MasterContext& m) {
  const uint64_t later = HasBaseline(m.cell.features()) || m.cell.session_count() == 0 ? m.known_to_all : 0;
  const uint64_t more = (later | kBaseline) & ~m.cell.features() & ~features_asked_;
  if (more == 0) return;
  const auto is_unheard = [&](const v1::Member& member) {
    return ReplicaId(member.id()) != config_->self && m.peers.FeaturesOf(ReplicaId(member.id())) == 0;
  };
  SOMETIMES(m.ctx.out.probes(), kFeaturesRequired, std::ranges::any_of(m.raft.configuration().members(), is_unheard));
  features_asked_ |= more;
  v1::Command command;
  command.set_kind(v1::SET_FEATURES);
  command.set_features(more);
  m.raft.Propose(m.ctx, raft::EntryKind::kCommand, command.SerializeAsString());  // refused: the mastership is over
}

void Master::Locate(const MasterContext& m, v1::Located& located) const {
  const ReplicaId leader = m.raft.leader();
  for (const v1::Member& member : m.raft.configuration().members()) {
    if (ReplicaId(member.id()) != leader) continue;
    located.set_master(member.id());
    located.set_endpoint(m.site.EndpointOf(m.raft.configuration(), member));
  }
  located.set_epoch(epoch_.value());
  AddMembers(m, located);
}

bool Master::HasAuthority(const MasterContext& m) const { return m.ctx.now < m.raft.AuthorityUntil(); }

bool Master::AcceptStream(MasterContext& m, ClientConn from, SessionId session, Lease& lease) {
  // The numbers of sessions are easily guessed, so whoever knows one could act for it otherwise [Chubby §2.3]. An honest message
  // that came late may find that its connection speaks for the client's next session. A proof stays valid if a late copy of the
  // previous session's CreateSession replaces the nonce.
  const auto proved_before = [&] { return streams_.contains(from.conn) && streams_.at(from.conn) == session; };
  if (!m.cell.CreatedWith(session, from.nonce, from.principal) && !proved_before()) {
    m.ctx.out.probes().Reach(PROBE(kStaleStreamDropped));
    return false;
  }
  // A number that comes again on another connection is a replay: a client counts its connections. Only a proxy that has
  // connected anew brings it again.
  const bool reopened = IsChannel(lease.conn) && ProxyOf(from.conn) > ProxyOf(lease.conn);
  if (from.stream < lease.stream || (from.stream == lease.stream && lease.conn && from.conn != lease.conn && !reopened)) {
    m.ctx.out.probes().Reach(PROBE(kStaleStreamDropped));
    return false;
  }
  lease.stream = from.stream;
  if (lease.conn == from.conn) return true;
  leases_.Recall(session);
  lease.conn = from.conn;
  lease.address = from.address;
  lease.process_id = from.process_id;
  SessionId& speaks_for = streams_[from.conn];
  if (speaks_for && speaks_for != session) leases_.HangUp(speaks_for, from.conn);
  speaks_for = session;
  return true;
}

// ------------------------------------------------------------------------------------------------------------------ sessions

void Master::OnKeepAlive(MasterContext& m, ClientConn from, const v1::KeepAlive& request) {
  const Epoch theirs(request.epoch());
  if (!taken_over_ || theirs > epoch_) return RefuseKeepAlive(m, from.conn, request, v1::NOT_MASTER);
  if (theirs < epoch_) {
    m.ctx.out.probes().Reach(PROBE(kOldEpochRefused));
    return RefuseKeepAlive(m, from.conn, request, v1::WRONG_EPOCH);
  }
  const SessionId session(request.session());
  Lease* lease = leases_.Find(session);
  if (lease == nullptr) return RefuseKeepAlive(m, from.conn, request, v1::SESSION_EXPIRED, creations_.ReasonOf(session));
  if (!AcceptStream(m, from, session, *lease)) return;
  leases_.Recall(session);
  if (m.ctx.now > lease->expires) ExpireLapsed(m, session);
  leases_.Receive(m.ctx.now, session, request);
  lease->caches = request.caches();
  lease->members_version = request.members_version();
  unflushed_.erase(session);
  // What was never told cannot have been obeyed.
  if (caches_.Acknowledge(session, std::min(request.acknowledged(), lease->items.sent()))) writes_.Wake();
  if (leases_.IsDue(m.ctx.now, *lease)) ServeDue(m, session);
}

Duration Master::LeaseCache(const MasterContext& m, ConnId conn, const v1::Ping& question) {
  if (!taken_over_ || !may_cache_ || Epoch(question.epoch()) != epoch_) return 0;
  const SessionId session(question.session());
  Lease* const lease = leases_.Find(session);
  const bool may = lease != nullptr && lease->conn == conn && lease->caches && !lease->closing && !caches_.Owes(session);
  if (!may || !HasAuthority(m)) return 0;
  lease->cache_until = std::max(lease->cache_until, m.raft.AuthorityUntil());
  caches_until_ = std::max(caches_until_, m.raft.AuthorityUntil());
  return m.raft.AuthorityUntil() - m.ctx.now;
}

void Master::RefuseKeepAlive(MasterContext& m, ConnId conn, const v1::KeepAlive& request, v1::Code code,
                             v1::SessionEnd reason) {
  v1::KeepAliveReply& reply = m.ctx.out.Send<v1::KeepAliveReply>(conn);
  reply.set_session(request.session());
  reply.set_nonce(request.nonce());
  reply.set_code(code);
  reply.set_epoch(epoch_.value());
  if (code == v1::NOT_MASTER) Locate(m, *reply.mutable_located());
  if (code == v1::WRONG_EPOCH) reply.set_epoch_index(epoch_index_.value());
  reply.set_reason(reason);
}

void Master::RefuseHeld(MasterContext& m, SessionId session, v1::Code code) {
  const Lease* lease = leases_.Find(session);
  BRAMAH_CHECK(lease != nullptr && lease->held.has_value());
  v1::KeepAlive request;
  request.set_session(session.value());
  request.set_nonce(lease->held->nonce);
  RefuseKeepAlive(m, lease->conn, request, code, lease->reason);
  leases_.Answered(session);
}

// On this replica's clock; kNever if no entry is needed, or one is under way.
Time Master::TimeEntryDue(const MasterContext& m) const {
  if (phase_ != Phase::kServing) return kNever;
  Time end = m.cell.next_delay_end();
  // A failover loses the cluster time since the last entry [L6], which would make the locks of a quiet cell look young.
  constexpr Duration kStampPeriod = 10 * kSecond;
  if (m.cell.locked_count() > 0) end = std::min(end, m.cell.time() + kStampPeriod);
  return end == kNever || recording_time_ ? kNever : m.raft.WhenClusterTime(end);
}

// The entry says the time, so all replicas end the same lock-delays by it [D-30].
void Master::RecordTime(MasterContext& m) {
  if (m.ctx.now < TimeEntryDue(m)) return;
  recording_time_ = true;
  v1::Command command;
  command.set_kind(v1::EXPIRE_LOCK_DELAYS);
  WriteOwn(m, std::move(command));
}

void Master::OnTimer(MasterContext& m) {
  armed_at_ = kNever;
  if (!taken_over_) return;
  PassCaches(m);
  RecordTime(m);
  leases_.EndParks(m.ctx.now, config_->step_work_max);
  for (const SessionId session : leases_.Due(m.ctx.now, config_->step_work_max)) ServeDue(m, session);
}

void Master::ServeDue(MasterContext& m, SessionId session) {
  Lease* lease = leases_.Find(session);
  BRAMAH_CHECK(lease != nullptr);
  if (m.ctx.now > lease->expires) ExpireLapsed(m, session);
  if (!lease->held.has_value()) return;
  if (lease->closing) {
    m.ctx.out.probes().Reach(PROBE(kSessionClosingSeen));
    RefuseHeld(m, session, v1::SESSION_CLOSING);
  } else if (config_->read_mode == ReadMode::kLease && HasAuthority(m)) {
    AnswerKeepAlive(m, session, m.ctx.now);
  } else {
    leases_.SetProving(session, true);
    Waiting waiting;
    waiting.kind = Waiting::kKeepAlive;
    waiting.session = session;
    waiting_.Add(m.ctx.now, std::move(waiting));
  }
}

void Master::AnswerKeepAlive(MasterContext& m, SessionId session, Time proven_at) {
  Lease* lease = leases_.Find(session);
  if (lease == nullptr || !lease->held.has_value() || lease->closing) return;
  // An answer that only brings news does not extend: the client may be dead, and somebody may wait until it has read them. If it
  // lives, its next KeepAlive follows at once, and extends [C-52].
  if (lease->items.empty()) leases_.Extend(session, proven_at);
  v1::KeepAliveReply& reply = m.ctx.out.Send<v1::KeepAliveReply>(lease->conn);
  reply.set_session(session.value());
  reply.set_epoch(epoch_.value());
  reply.set_nonce(lease->held->nonce);
  reply.set_code(v1::OK);
  reply.set_hold_ns(m.ctx.now - lease->held->received);
  const Time told = std::min(lease->expires, proven_at + leases_.LengthOf(*lease));
  reply.set_lease_ns(std::max<Duration>(0, told - m.ctx.now));
  reply.set_rho_ppm(m.raft.configuration().rho_ppm());
  reply.set_applied_index(m.applied.value());
  reply.set_epoch_index(epoch_index_.value());
  if (!IsChannel(lease->conn) && lease->chosen == 0) reply.set_ping_period_ns(length_.PingPeriod());
  SOMETIMES(m.ctx.out.probes(), kPingsSlowed, reply.ping_period_ns() > 0);
  AddItems(m.cell, session, lease->items, reply);
  if (const uint64_t version = MembersVersion(m.raft); lease->members_version != 0 && lease->members_version != version) {
    reply.set_members_version(version);
    AddMembers(m, *reply.mutable_located());
  }
  CoreEvent& event = m.ctx.out.Event(CoreEvent::kSessionLease);
  event.session = session;
  event.time = lease->expires;
  reply.set_parking(leases_.Park(m.ctx.now, session));
  leases_.Answered(session, told);
}

void Master::AnswerCreate(MasterContext& m, const Waiting& waiting, Time proven_at) {
  Lease* lease = leases_.Find(waiting.session);
  if (lease == nullptr) return;  // it ended meanwhile; the client's next question is answered so
  leases_.Extend(waiting.session, proven_at);
  v1::CreateSessionReply& reply = m.ctx.out.Send<v1::CreateSessionReply>(waiting.conn);
  reply.set_code(v1::OK);
  reply.set_nonce_high(waiting.command.nonce_high());
  reply.set_nonce_low(waiting.command.nonce_low());
  reply.set_session(waiting.session.value());
  reply.set_cell_id(m.cell.id());
  reply.set_epoch(epoch_.value());
  reply.set_hold_ns(m.ctx.now - waiting.received);
  reply.set_lease_ns(std::max<Duration>(0, std::min(lease->expires, proven_at + leases_.LengthOf(*lease)) - m.ctx.now));
  reply.set_chosen_ns(lease->chosen);
  reply.set_rho_ppm(m.raft.configuration().rho_ppm());
}

// ------------------------------------------------------------------------------------------------------------------ requests

void Master::Refuse(MasterContext& m, ConnId conn, const v1::Request& request, v1::Code code) {
  v1::Reply& reply = m.ctx.out.Send<v1::Reply>(conn);
  reply.set_id(request.id());
  reply.set_session(request.command().session());
  reply.set_epoch(epoch_.value());
  reply.mutable_outcome()->set_code(code);
  reply.mutable_outcome()->set_seq(request.command().seq());
  if (code == v1::NOT_MASTER) Locate(m, *reply.mutable_located());
}

void Master::ListWaiting(ConnId conn, v1::Ping& list) const {
  const auto stream = streams_.find(conn);
  if (stream == streams_.end()) return;
  writes_.ListWaiting(stream->second, conn, list);
  for (const Waiting& waiting : waiting_.all()) {
    if (waiting.kind == Waiting::kRead && waiting.conn == conn) list.add_waiting(waiting.id);
  }
}

void Master::OnRequest(MasterContext& m, ClientConn from, const v1::Request& request) {
  const v1::Command& command = request.command();
  const Epoch theirs(request.epoch());
  if (!taken_over_ || theirs > epoch_) return Refuse(m, from.conn, request, v1::NOT_MASTER);
  if (theirs < epoch_) {
    m.ctx.out.probes().Reach(PROBE(kOldEpochRefused));
    return Refuse(m, from.conn, request, v1::WRONG_EPOCH);
  }
  const SessionId session(command.session());
  Lease* lease = leases_.Find(session);
  if (lease == nullptr) return Refuse(m, from.conn, request, v1::SESSION_EXPIRED);
  if (!AcceptStream(m, from, session, *lease)) return;
  if (lease->closing) return Refuse(m, from.conn, request, v1::SESSION_CLOSING);
  if (RoadOf(command.kind()) == Road::kRead) {
    const bool authority = config_->read_mode == ReadMode::kLease && HasAuthority(m);
    const bool at_once = phase_ == Phase::kServing && authority && m.raft.commit() <= m.applied;
    if (at_once) return AnswerRead(m, from.conn, request.id(), command, m.ctx.now);
    Waiting waiting;
    waiting.kind = Waiting::kRead;
    waiting.conn = from.conn;
    waiting.id = request.id();
    waiting.session = session;
    waiting.read_index = m.raft.commit();
    waiting.command = command;
    if (phase_ != Phase::kServing) return waiting_.Defer(std::move(waiting), config_->requests_inflight_max);
    if (authority) waiting.round = m.raft.ConfirmedRound();  // only what is committed has to be applied yet
    SOMETIMES(m.ctx.out.probes(), kReadRefusedNoAuthority, !authority);
    return waiting_.Add(m.ctx.now, std::move(waiting));
  }
  const bool good = RoadOf(command.kind()) == Road::kEntry && command.seq() != 0 && command.covers().empty() &&
                    command.trusted_ns() == 0;
  if (!good) return Refuse(m, from.conn, request, v1::MALFORMED);
  const bool copy = RowOf(command.kind()).right == Right::kOperate && writes_.InFlight(session, RequestSeq(command.seq()));
  const uint64_t bytes = command.ByteSizeLong();
  const std::optional<uint64_t> growth = GrowthOf(m, command, bytes);
  const v1::Code code = copy ? v1::OK : WhyNoEntry(m, *config_, command, bytes, lease->refused, !growth.has_value());
  if (code != v1::OK) return Refuse(m, from.conn, request, code);
  WriteFor(m, from, request, bytes, growth.value_or(0));
}

void Master::OnApplied(MasterContext& m, LogIndex index, const v1::Command& command, const cell::Applied& applied) {
  writes_.StateChanged();
  if (!taken_over_ || Settled(m, index, command, applied)) return;
  if (command.kind() == v1::CLOSE_SESSION) {
    evictions_.erase(SessionId(command.session()));
    CloseSession(m, SessionId(command.session()), v1::END_BY_OPERATOR);
  }
  if (command.kind() == v1::SET_LEASE_MAX) length_.Applied(LeaseMax(m.raft, m.cell));
  const SessionId created(command.kind() == v1::CREATE_SESSION && applied.outcome.code() == v1::OK ? applied.outcome.session()
                                                                                                   : 0);
  if (created && leases_.Find(created) == nullptr) leases_.Open(m.ctx.now, created, m.cell.FindSession(created)->lease());
  RecordAccess(m.cell, command, applied, m.ctx.out);
  if (applied.ended) OnEnded(m, applied.ended, static_cast<v1::SessionEnd>(command.reason()));
  for (const cell::Decision& decision : applied.decisions) {
    const bool granted = decision.kind == cell::Decision::kGranted;
    // The response that tells a waiter of its lock is the one that would have renewed its lease later [D-120].
    const Lease* const waiter = granted ? leases_.Find(decision.session) : nullptr;
    if (waiter != nullptr && waiter->held.has_value()) leases_.Extend(decision.session, m.ctx.now);
    leases_.Queue(m.ctx.now, decision.session, granted ? v1::ITEM_LOCK_GRANTED : v1::ITEM_HANDLE_INVALID, decision.handle,
                  decision.seq, decision.generation, decision.permit, decision.kind == cell::Decision::kDenied);
  }
  for (const cell::Notice& notice : applied.notices) {
    const bool merged = leases_.QueueEvent(m.ctx.now, notice.session, ItemOf(notice.kind), notice.handle, notice.generation,
                                           notice.kind == v1::EVENT_DENIED);
    SOMETIMES(m.ctx.out.probes(), kEventsMerged, merged);
  }
  if (command.kind() == v1::CREATE_SESSION) {
    const std::optional<Creation> creation = creations_.Applied(command);
    if (!creation.has_value()) return;
    if (!created) return RefuseCreate(m, creation->conn, creation->request, applied.outcome.code());
    return TellCreated(m, creation->conn, {command.nonce_high(), command.nonce_low()}, created, creation->received);
  }
  const std::optional<Pending> taken = writes_.TakeApplied(index);
  if (!taken.has_value()) return;
  const Pending pending = writes_.End(*taken);
  v1::Reply& reply = m.ctx.out.Send<v1::Reply>(pending.conn);
  reply.set_id(pending.id);
  reply.set_session(pending.session.value());
  reply.set_epoch(epoch_.value());
  reply.set_applied_index(m.applied.value());
  reply.set_crowded(writes_.crowded());
  reply.set_took_ns(m.ctx.now - pending.received);
  reply.mutable_outcome()->MergeFrom(applied.outcome);
  if (const Position granted(applied.outcome.lock_generation()); granted) {
    reply.mutable_outcome()->set_sequencer(m.cell.SequencerOf(pending.session, HandleId(command.handle()), granted));
  }
  if (const v1::Code code = applied.outcome.code(); code == v1::OTHER_ACL_BELOW || code == v1::DENIED_BELOW) {
    reply.mutable_outcome()->set_path(std::string(m.cell.PathKnownTo(pending.session, Position(applied.outcome.instance()))));
  }
  if (Lease* lease = leases_.Find(pending.session)) lease->items.AnsweredOtherwise();
  if (!applied.duplicate) LetKeep(m, pending.conn, command, reply);  // a repeated answer says what was, not what is
}

void Master::LetKeep(MasterContext& m, ConnId conn, const v1::Command& command, v1::Reply& reply) {
  const SessionId session(command.session());
  Lease* lease = leases_.Find(session);
  if (lease == nullptr || lease->closing || !(lease->caches || m.cell.Caches(session))) return;
  if (lease->conn != conn || !streams_.contains(conn)) return;  // nobody reads it, and writes would wait for who does not know
  const Touch touch = DependsOn(command, reply.outcome());
  if (touch.classes == 0) return;
  // A kept Open lets the handle be opened again: with rights that only the node itself can take away.
  if (command.kind() == v1::OPEN && touch.id == reply.outcome().instance() && !m.cell.RightsAreItsOwn(Position(touch.id))) return;
  reply.set_item_number(lease->items.last_number());
  if (Register(m, session, touch, reply.outcome(), lease->items.last_number(), 0)) reply.set_classes(touch.classes);
}

bool Master::Register(MasterContext& m, SessionId cacher, const Touch& touch, const v1::Outcome& outcome, uint64_t number,
                      uint32_t ids_max) {
  CacheTable::Kept kept = caches_.Register(cacher, touch, number, ids_max);
  const Touch acl_file = AclFileOf(outcome);
  if (kept == CacheTable::Kept::kYes && acl_file.classes != 0) kept = caches_.Register(cacher, acl_file, number, ids_max);
  if (kept == CacheTable::Kept::kFull) caches_.Flushing(cacher, Invalidate(m, cacher, Touch()));
  return kept == CacheTable::Kept::kYes;
}

void Master::AnswerRead(MasterContext& m, ConnId conn, uint64_t id, const v1::Command& question, Time received) {
  BRAMAH_CHECK(phase_ == Phase::kServing);
  if (question.kind() == v1::EVICT_SESSION && RecordEviction(m, conn, id, question)) return;
  if (m.windows.MustWait(conn, question.kind())) {
    m.ctx.out.probes().Reach(PROBE(kResponseAwaitsWindow));
    v1::Request request;
    request.set_epoch(epoch_.value());
    request.set_id(id);
    *request.mutable_command() = question;
    return m.windows.Defer(conn, request);
  }
  v1::Reply& reply = m.ctx.out.Send<v1::Reply>(conn);
  reply.set_id(id);
  reply.set_session(question.session());
  reply.set_epoch(epoch_.value());
  reply.set_applied_index(m.applied.value());
  reply.set_took_ns(m.ctx.now - received);
  FillAnswer(m, conn, question, reply);
  m.windows.Answered(m.ctx.now, conn, reply.outcome(), m.ctx.out);
}

void Master::FillAnswer(MasterContext& m, ConnId conn, const v1::Command& question, v1::Reply& reply) {
  v1::Outcome& outcome = *reply.mutable_outcome();
  if (Has(question.kind(), Trait::kOfOperators)) return AnswerOperator(m, question, outcome);
  if (question.kind() == v1::GET_LOCKS) return ListLocks(m, question, outcome);
  m.cell.Read(question, outcome);
  if (outcome.code() == v1::PERMISSION_DENIED) RecordDenial(m.cell, question, m.ctx.out);
  if (Lease* lease = leases_.Find(SessionId(question.session()))) lease->items.AnsweredOtherwise();
  IsChannel(conn) && IsReadByPath(question.kind()) ? LetProxyKeep(m, conn, question, reply) : LetKeep(m, conn, question, reply);
}

// -------------------------------------------------------------------------------------------------------------------- proofs

void Master::AnswerProven(MasterContext& m, const Waiting& waiting, Time proven_at) {
  switch (waiting.kind) {
    case Waiting::kRead:
      m.ctx.out.probes().Reach(PROBE(kReadConfirmedByRound));
      return AnswerRead(m, waiting.conn, waiting.id, waiting.command, waiting.asked);
    case Waiting::kCreate:
      return AnswerCreate(m, waiting, proven_at);
    case Waiting::kKeepAlive: {
      const Lease* lease = leases_.Find(waiting.session);
      if (lease == nullptr || !lease->held.has_value()) return;
      // The proof must not be older than the KeepAlive that it answers.
      if (lease->held->received <= proven_at) return AnswerKeepAlive(m, waiting.session, proven_at);
      return leases_.SetProving(waiting.session, false);
    }
  }
}

void Master::Settle(MasterContext& m) {
  if (!taken_over_) return;
  FitLeases(m);
  ServeIfFlushed(m);
  AdmitFeatures(m);
  leases_.SetMembersVersion(m.ctx.now, MembersVersion(m.raft));
  ShareDisk(m);
  const auto would_queue = [&m](const v1::Command& command) { return m.cell.WouldQueue(command); };
  if (writes_.RetryIsDue(m.ctx.now, creations_.proposed() > 0, would_queue)) RetryHeld(m);
  waiting_.AssignRound(phase_ == Phase::kServing, [&m] { return m.raft.StartRound(m.ctx); });
  for (const Waiting& waiting : waiting_.TakeProven(m.raft.ConfirmedRound(), m.applied)) AnswerProven(m, waiting, waiting.asked);
  SendRecalls(m);
  const Time passing = awaited_.empty() ? kNever : awaited_.begin()->first + 1;
  const Time opening = phase_ == Phase::kRecovering && OpensAt(m) > m.ctx.now ? OpensAt(m) : kNever;
  const Time due = std::min({leases_.NextDue(), TimeEntryDue(m), length_.FitAt(), passing, writes_.patient_until(), opening});
  // Moved only to an earlier instant: almost every step would move it a little later.
  if (due >= armed_at_) return;
  armed_at_ = due;
  m.ctx.out.Arm(TimerId::kSessions, std::max(due, m.ctx.now));
}

}  // namespace bramah::replica
