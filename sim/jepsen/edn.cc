#include "sim/jepsen/edn.h"

#include <algorithm>
#include <map>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"

namespace bramah::sim {
namespace {

// One line of a history. Lines are sorted by these fields.
struct JepsenEvent {
  JepsenMoment moment;
  bool completes = false;  // false: the invocation
  size_t operation = 0;    // the position in the list of operations

  auto operator<=>(const JepsenEvent&) const = default;
};

// Hands out Jepsen's process numbers. A number is used again only by the same client.
class JepsenProcesses {
 public:
  uint64_t Take(const std::string& client) {
    std::vector<uint64_t>& idle = idle_[client];
    if (idle.empty()) return count_++;
    const uint64_t process = idle.back();
    idle.pop_back();
    return process;
  }
  void GiveBack(const std::string& client, uint64_t process) { idle_[client].push_back(process); }

 private:
  std::map<std::string, std::vector<uint64_t>> idle_;  // by client
  uint64_t count_ = 0;
};

const char* JepsenTypeKeyword(JepsenOperation::Type type) {
  if (type == JepsenOperation::kOk) return ":ok";
  return type == JepsenOperation::kFail ? ":fail" : ":info";
}

std::string JepsenLine(size_t index, const JepsenEvent& event, uint64_t process, const JepsenOperation& operation) {
  const bool succeeds = event.completes && operation.type == JepsenOperation::kOk;
  const char* const type = event.completes ? JepsenTypeKeyword(operation.type) : ":invoke";
  const std::string value = operation.function != ":read" || succeeds ? operation.value : "nil";
  const std::string error = event.completes && !succeeds ? ", :error " + operation.error : "";
  return absl::StrCat("{:index ", index, ", :time ", event.moment.at, ", :process ", process, ", :type ", type, ", :f ",
                      operation.function, ", :key ", operation.key, ", :value ", value, ", :client ", EdnString(operation.client),
                      error, "}\n");
}

}  // namespace

std::string JepsenText(const std::vector<JepsenOperation>& operations) {
  std::vector<JepsenEvent> events;
  for (size_t i = 0; i < operations.size(); ++i) {
    events.push_back({.moment = operations[i].invoked, .completes = false, .operation = i});
    events.push_back({.moment = operations[i].completed, .completes = true, .operation = i});
  }
  std::sort(events.begin(), events.end());
  JepsenProcesses processes;
  std::vector<uint64_t> process_of(operations.size());
  std::string text;
  for (size_t index = 0; index < events.size(); ++index) {
    const JepsenEvent& event = events[index];
    const JepsenOperation& operation = operations[event.operation];
    uint64_t& process = process_of[event.operation];
    if (!event.completes) {
      process = processes.Take(operation.client);
    } else if (operation.type != JepsenOperation::kInfo) {
      processes.GiveBack(operation.client, process);
    }
    text += JepsenLine(index, event, process, operation);
  }
  return text;
}

std::string EdnString(std::string_view bytes) {
  std::string text = "\"";
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    if (c == '"' || c == '\\') text += '\\';
    if (absl::ascii_isprint(byte)) {
      text += c;
    } else {
      absl::StrAppend(&text, "\\u", absl::Hex(byte, absl::kZeroPad4));
    }
  }
  return text + '"';
}

}  // namespace bramah::sim
