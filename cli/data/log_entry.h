// What an entry of a replica's log is about, for people and programs. Contents of files, the secret of a cell and the nonces of
// sessions are never told. Pure; total on any payload.
#ifndef BRAMAH_CLI_DATA_LOG_ENTRY_H_
#define BRAMAH_CLI_DATA_LOG_ENTRY_H_

#include <string>
#include <string_view>

#include "core/base/ids.h"
#include "core/entry/entry.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/text_table.h"

namespace bramah::cli {

// {"index":7,"term":2,"cluster_time_ms":1250,"kind":"OPEN","path":"/a","session":"0001000000000005"}. Fields that say nothing are
// left out; a BATCH has `changes`, a CONFIGURATION `members`. A payload that cannot be read is a command of kind NONE, as for a
// replica, or a CONFIGURATION without members.
nlohmann::ordered_json JsonOfEntry(LogIndex index, const raft::Entry& entry);
// [{"id":1,"endpoint":"127.0.0.1:7001","seat":"voter"}]; empty if `configuration` is none.
nlohmann::ordered_json JsonOfMembers(std::string_view configuration);

// The same as cells of a table: "7", "2", "1.25s", "OPEN", "/a, session 0001000000000005".
TextTable::Row RowOfEntry(const nlohmann::ordered_json& entry);
// "1=127.0.0.1:7001 voter, 2=127.0.0.1:7002 voter"; "none".
std::string TextOfMembers(const nlohmann::ordered_json& members);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_DATA_LOG_ENTRY_H_
