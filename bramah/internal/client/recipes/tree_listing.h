// Lists a directory and all that is below it, with many requests in flight.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_RECIPES_TREE_LISTING_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_RECIPES_TREE_LISTING_H_

#include <string_view>
#include <vector>

#include "bramah/client.h"

namespace bramah {

// Returns the nodes below `path`. Each name is a path from there, such as "a/b", and a directory comes directly before the nodes
// below it. Directories are read at different moments; one that is removed before it is read counts as empty. `options.as_of`
// receives the moment of the first.
Pending<std::vector<Entry>> ListTree(Session& session, std::string_view path, const ReadOptions& options = {});

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_RECIPES_TREE_LISTING_H_
