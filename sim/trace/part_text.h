// The parts of a step in a trace, which are its input and its effects, as text for people.
#ifndef BRAMAH_SIM_TRACE_PART_TEXT_H_
#define BRAMAH_SIM_TRACE_PART_TEXT_H_

#include <nlohmann/json.hpp>
#include <string>

namespace bramah::sim {

// Returns a text such as "send AppendReply conn=3 { term: 2 }", at full length. `part` may be any JSON object.
std::string PartText(const nlohmann::ordered_json& part);

// Returns a text of PartText with "<bytes>" in the place of each binary string, and cut to about 300 characters.
std::string Shortened(const std::string& text);

// Returns bytes of a user's service as they are if they are printable ASCII, and otherwise with C escapes.
std::string ServiceText(const std::string& bytes);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_TRACE_PART_TEXT_H_
