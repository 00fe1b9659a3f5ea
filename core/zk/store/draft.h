// Draft: judges the operations of a transaction in order, each as if those before it had been done. It changes nothing [D-91].
#ifndef BRAMAH_CORE_ZK_STORE_DRAFT_H_
#define BRAMAH_CORE_ZK_STORE_DRAFT_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "core/zk/store/error.h"
#include "core/zk/store/store.h"
#include "core/zk/store/transaction.h"
#include "core/zk/store/tree.h"

namespace bramah::zk {

class Draft {
 public:
  // `room.ephemerals` is what the session may still create. All arguments outlive the draft.
  Draft(const Tree& tree, const Transaction& transaction, const Room& room)
      : tree_(tree), identities_(transaction.identities), remembers_(transaction.operations.size() > 1), room_(room) {}

  // Why the next operation would fail, in ZooKeeper's order of precedence.
  Error Judge(const Operation& operation);

 private:
  // What judging needs to know of a znode.
  struct Facts {
    std::string_view acl;
    size_t data_bytes = 0;
    uint32_t version = 0;
    uint32_t aversion = 0;
    uint32_t children = 0;
    uint32_t children_made = 0;
    bool ephemeral = false;
  };

  Error JudgeCreate(const Operation& operation);
  Error JudgeDelete(const Operation& operation);
  Error JudgeChange(const Operation& operation);
  std::optional<Facts> Find(std::string_view path) const;
  void Put(std::string_view path, const std::optional<Facts>& facts);
  // False if the quota does not allow `after` bytes in the place of `before`.
  bool Resize(size_t before, size_t after);

  const Tree& tree_;
  std::string_view identities_;
  bool remembers_;  // a later operation may depend on an earlier one
  Room room_;
  std::map<std::string, std::optional<Facts>, std::less<>> changed_;
};

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_STORE_DRAFT_H_
