// What Session::ListAsync and RemoveAsync do, for who may outlive the Session.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_FILES_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_FILES_H_

#include <memory>
#include <string_view>
#include <vector>

#include "bramah/client.h"
#include "bramah/internal/client/session_link.h"

namespace bramah {

Pending<std::vector<Entry>> ListAt(const std::shared_ptr<SessionLink>& link, std::string_view path, const ReadOptions& options = {});
Pending<void> RemoveAt(const std::shared_ptr<SessionLink>& link, std::string_view path);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_FILES_H_
