// Why a client does not find the cell that it looks for.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_UNREACHED_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_UNREACHED_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "core/base/time.h"
#include "core/client/client.h"

namespace bramah {

struct Sought {
  std::string cell = "local";  // "local": whatever cell the endpoints belong to
  std::vector<std::string> endpoints = {};
  Duration patience = 0;  // for so long they were asked
};

// Every endpoint that can be reached is of another cell, or either side refuses the other's certificate: waiting helps nobody.
bool IsHopeless(const Sought& sought, const client::ClientView& view);

// Of who was not answered. `who` has not: a "master".
absl::Status Unreached(const Sought& sought, const client::ClientView& view, const char* who = "master");

// Of MIXED_CELLS: names the cells with their endpoints.
absl::Status MixedCells(const client::ClientView& view);

// If a server has said why it turned the client away, that is the cause.
absl::Status WithRefusal(const absl::Status& status, const client::ClientView& view);

// OK unless the cell that has answered has another id than `wanted`, as in Options::cell_id. 0, empty: not known, any.
absl::Status JudgeCellId(uint64_t id, const std::string& wanted);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_UNREACHED_H_
