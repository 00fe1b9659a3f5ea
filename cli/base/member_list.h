// The value of --members.
#ifndef BRAMAH_CLI_BASE_MEMBER_LIST_H_
#define BRAMAH_CLI_BASE_MEMBER_LIST_H_

#include <cstdint>
#include <map>
#include <string>

namespace bramah::cli {

// Returns the endpoints of "1=a:7000,2=b:7000" by id. Throws CLI::ValidationError, as the callback of an option does.
std::map<uint32_t, std::string> ParseMemberList(const std::string& text);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_BASE_MEMBER_LIST_H_
