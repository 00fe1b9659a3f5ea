// What a Session does by path, for who may outlive the Session.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_FILES_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_FILES_H_

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "bramah/batch.h"
#include "bramah/client.h"
#include "bramah/handle.h"
#include "bramah/internal/client/session_link.h"

namespace bramah {

Pending<std::vector<Entry>> ListAt(const std::shared_ptr<SessionLink>& link, std::string_view path, const ReadOptions& options = {});
Pending<Stat> StatAt(const std::shared_ptr<SessionLink>& link, std::string_view path, const ReadOptions& options = {});
Pending<Handle> OpenAt(const std::shared_ptr<SessionLink>& link, std::string_view path, const OpenOptions& options);
// Returns the command, without its path.
v1::Command RemovalOf(const RemoveOptions& options);
Pending<void> RemoveAt(const std::shared_ptr<SessionLink>& link, std::string_view path, const RemoveOptions& options);
// Commits a batch of one change. The result is the generation that it wrote, or 0.
Pending<uint64_t> CommitOne(const std::shared_ptr<SessionLink>& link, const Batch& batch);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_FILES_H_
