// Between the calls about files and directories and the protocol's messages.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_NODE_FACTS_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_NODE_FACTS_H_

#include <cstdint>
#include <string_view>
#include <vector>

#include "bramah/client.h"
#include "core/wire/wire.pb.h"

namespace bramah {

// `kind`: through a handle or by the path.
v1::Command WriteOf(v1::CommandKind kind, std::string_view contents, const WriteOptions& options);
v1::Command AddOf(v1::CommandKind kind, int64_t delta, const Bounds& bounds);
void SetAclNames(const Acl& acl, v1::Command* command);

File FileOf(const v1::Outcome& outcome);
Stat StatOf(const v1::Outcome& outcome);
std::vector<Entry> EntriesOf(const v1::Outcome& outcome);
uint64_t GenerationOf(const v1::Outcome& outcome);
int64_t ValueOf(const v1::Outcome& outcome);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_CALLS_NODE_FACTS_H_
