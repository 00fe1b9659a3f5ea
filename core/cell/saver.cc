#include "core/cell/saver.h"

#include <algorithm>
#include <utility>

#include "core/api/path.h"
#include "core/base/bytes.h"
#include "core/cell/cell.h"
#include "core/cell/state_format.h"

namespace bramah::cell {
namespace {

constexpr size_t kPieceBytes = 256 << 10;
// The work of a small node: so many bytes are written in the same time, or hashed.
constexpr size_t kBytesSaved = 256;
constexpr size_t kBytesHashed = 1 << 10;

void SaveLock(const lock::LockState& lock, uint32_t version, ByteWriter& out) {
  out.U32(lock.permits());
  out.U8(static_cast<uint8_t>(lock.mode()));
  out.U64(lock.generation().value());
  out.U64(lock.holders().size());
  for (const auto& [owner, hold] : lock.holders()) {
    out.U64(owner.session.value());
    out.U64(owner.handle.value());
    out.U64(hold.seq.value());
    out.U32(hold.permit);
    out.U64(hold.generation.value());
    if (version >= kStateVersionOfLeases) out.U64(static_cast<uint64_t>(hold.granted_at));
  }
  out.U64(lock.waiters().size());
  for (const auto& [since, waiter] : lock.waiters()) {
    out.U64(since.value());
    out.U64(waiter.owner.session.value());
    out.U64(waiter.owner.handle.value());
    out.U64(waiter.seq.value());
    out.U8(static_cast<uint8_t>(waiter.mode));
    if (version >= kStateVersionOfLeases) out.U64(static_cast<uint64_t>(waiter.asked_at));
  }
}

void SaveNode(const lock::Node& node, uint32_t acl, uint32_t version, ByteWriter& out) {
  out.U64(node.instance.value());
  out.U64(node.parent.value());
  out.Bytes(BaseName(node.path.view()));
  out.U8((node.directory ? kDirectory : 0) | (node.ephemeral ? kEphemeral : 0) | (node.both ? kBoth : 0));
  out.U64(node.owner().value());
  out.U64(node.content_generation);
  out.U64(node.content_changed.value());
  out.U64(static_cast<uint64_t>(node.changed_at));
  out.Bytes(node.contents.view());
  out.U64(node.children_changed().value());
  out.U64(node.children_made());
  out.U32(acl);
  out.U64(node.acl_generation);
  SaveLock(node.lock, version, out);
}

void SaveResult(const session::Result& result, ByteWriter& out) {
  out.U32(static_cast<uint32_t>(result.code));
  out.U8(static_cast<uint8_t>(result.lock_mode));
  out.U8((result.created ? kCreated : 0) | (result.directory ? kResultDirectory : 0) |
         (result.ephemeral ? kResultEphemeral : 0) | (result.both ? kResultBoth : 0) | (result.guarded ? kGuarded : 0));
  out.U64(result.handle.value());
  out.U64(result.instance.value());
  out.U64(result.content_generation);
  out.U64(result.content_length);
  out.U64(result.checksum);
  out.U64(result.lock_generation.value());
  out.U64(result.children_changed.value());
  out.U64(result.acl_generation);
  out.U64(static_cast<uint64_t>(result.value));
  out.U64(result.check_digits);
  out.U64(result.owner.value());
  out.U32(result.permits);
  out.U32(result.permit);
  out.U32(result.failed);
  out.U64(result.parts.size());
  for (const session::Result& part : result.parts) SaveResult(part, out);
}

void SaveSession(const session::Session& session, uint32_t version, ByteWriter& out) {
  out.U64(session.id().value());
  out.U64(session.nonce().high);
  out.U64(session.nonce().low);
  out.Bytes(session.principal());
  out.U8(session.flags());
  if (version >= kStateVersionOfLeases) out.U64(static_cast<uint64_t>(session.lease()));
  out.U64(session.results.first().value());
  out.U64(session.handles().size());
  for (const auto& [id, handle] : session.handles()) {
    out.U64(id.value());
    out.U64(handle.instance.value());
    out.U8((handle.readable ? kReadable : 0) | (handle.writable ? kWritable : 0) | (handle.changes_acl ? kChangesAcl : 0) |
           (handle.observes ? kObserves : 0));
    out.U64(static_cast<uint64_t>(handle.lock_delay));
    out.U32(handle.events);
    out.U64(handle.check_digits);
  }
  out.U64(session.closed().runs().size());
  for (const auto& [first, last] : session.closed().runs()) {
    out.U64(first);
    out.U64(last);
  }
  out.U64(session.results.table().size());
  for (const auto& [seq, result] : session.results.table()) {
    out.U64(seq.value());
    SaveResult(result, out);
  }
}

}  // namespace

Saver::Saver(std::string head, std::string tail, uint64_t nodes, uint64_t sessions, uint32_t version)
    : head_(std::move(head)), tail_(std::move(tail)), nodes_(nodes), sessions_(sessions), version_(version) {}

// Few nodes have names of their own, so each set of names is written once.
uint32_t Saver::NumberOf(const lock::AclPtr& acl) {
  if (latest_ && &*latest_ == &*acl) return latest_number_;
  const lock::AclNames& names = acl->names;
  const auto [at, fresh] = known_.emplace(std::tuple(std::string_view(names.read), std::string_view(names.write),
                                                     std::string_view(names.change)),
                                          static_cast<uint32_t>(acls_.size()));
  if (fresh) acls_.push_back(acl);
  latest_ = acl;
  return latest_number_ = at->second;
}

size_t Saver::Add(const lock::Node& node) {
  const size_t before = part_.size();
  ByteWriter out(&part_);
  SaveNode(node, NumberOf(node.acl), version_, out);
  return Added(before);
}

size_t Saver::Add(const session::Session& session) {
  const size_t before = part_.size();
  ByteWriter out(&part_);
  if (!std::exchange(in_sessions_, true)) out.U64(sessions_);
  SaveSession(session, version_, out);
  return Added(before);
}

size_t Saver::Added(size_t before) {
  const size_t work = 1 + (part_.size() - before) / kBytesSaved;
  if (part_.size() >= kPieceBytes) CutPiece();
  return work;
}

void Saver::CutPiece() {
  pieces_.emplace_back(part_);
  part_.clear();
}

void Saver::EndSessions() {
  ByteWriter out(&part_);
  if (!std::exchange(in_sessions_, true)) out.U64(sessions_);
  out.Raw(std::exchange(tail_, std::string()));
}

void Saver::Close() {
  closed_ = true;
  EndSessions();
  CutPiece();
  ByteWriter head(&head_);
  head.U64(acls_.size());
  for (const lock::AclPtr& acl : acls_) {
    head.Bytes(acl->names.read);
    head.Bytes(acl->names.write);
    head.Bytes(acl->names.change);
  }
  head.U64(nodes_);
  rope_.Add(Blob(head_));
}

size_t Saver::Join() {
  const size_t size = pieces_[joined_].size();
  rope_.Add(std::move(pieces_[joined_++]));
  return 1 + size / kBytesHashed;
}

Saver Cell::SaverOf() const {
  std::string head;
  ByteWriter out(&head);
  out.U32(kStateMagic);
  const bool changed = static_cast<bool>(secrets_.changed());
  uint32_t version = features_ != 0 ? kStateVersionOfFeatures : kStateVersion;
  if (changed) version = kStateVersionOfSecrets;
  if ((features_ & kFeaturesOfVersion13) != 0) version = kStateVersionOfLeases;
  if (zookeeper_) version = zookeeper_->has_extras() ? kStateVersionOfExtras : kStateVersionOfZnodes;
  out.U32(Knows(v1::FEATURE_GENERATIONS) ? kStateVersionOfGenerations : version);
  out.U32(static_cast<uint32_t>(base_ >> kIndexBits));
  out.U64(last_.value());
  out.U64(static_cast<uint64_t>(time_));
  out.U64(secrets_.oldest().low);
  out.U64(secrets_.oldest().high);
  out.Bytes(name_);
  out.U64(static_cast<uint64_t>(lease_max_));
  out.U32(reserved_);
  if (features_ != 0) out.U64(features_);
  if (Knows(v1::FEATURE_GENERATIONS)) {
    out.U64(base_);
    out.U64(generation_floor_);
    out.U32(version);
  }
  if (version >= kStateVersionOfLeases) out.U8(changed ? 1 : 0);
  if (changed) secrets_.SaveChanges(out);
  std::string tail;
  ByteWriter delays(&tail);
  delays.U64(delays_.table().size());
  for (const auto& [path, delay] : delays_.table()) {
    delays.Bytes(path);
    delays.U64(static_cast<uint64_t>(delay.exclusive));
    delays.U64(delay.lost.size());
    for (const lock::LostPermit& lost : delay.lost) {
      delays.U32(lost.permit);
      delays.U32(lost.of);
      delays.U64(static_cast<uint64_t>(lost.until));
    }
  }
  return Saver(std::move(head), std::move(tail), tree_.nodes().size(), sessions_.size(), version);
}

void Cell::Save(std::string* bytes) const {
  Saver saver = SaverOf();
  for (const auto& [instance, node] : tree_.nodes()) saver.Add(*node);
  for (const auto& [id, session] : sessions_.sessions()) saver.Add(*session);
  if (zookeeper_) saver.Append([this](ByteWriter& out) { zookeeper_->Save(out); });
  saver.Close();
  while (!saver.joined()) saver.Join();
  const Rope rope = saver.Finish();
  bytes->clear();
  bytes->reserve(rope.size());
  rope.Visit(0, rope.size(), [bytes](std::string_view part) { bytes->append(part); });
}

void Cell::BeginSaving() {
  saver_ = Box<Saver>(SaverOf());
  tree_.BeginTour();
  sessions_.BeginTour();
  if (zookeeper_) zookeeper_->BeginSaving();
}

std::optional<Rope> Cell::SaveMore(size_t work) {
  const auto add = [&](const auto& object) { work -= std::min(work, saver_->Add(object)); };
  while (work > 0 && !saver_->closed()) {
    if (tree_.VisitNext(add) || sessions_.VisitNext(add)) continue;
    bool more = false;
    if (zookeeper_) work -= std::min(work, saver_->Append([&](ByteWriter& out) { more = zookeeper_->SaveNext(out); }));
    if (!more) saver_->Close();
  }
  while (work > 0 && !saver_->joined()) work -= std::min(work, saver_->Join());
  if (work == 0) return std::nullopt;
  std::optional<Rope> saved = saver_->Finish();
  saver_ = Box<Saver>();
  return saved;
}

}  // namespace bramah::cell
