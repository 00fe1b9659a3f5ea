#ifndef BRAMAH_SIM_BASE_SHORT_TEXT_H_
#define BRAMAH_SIM_BASE_SHORT_TEXT_H_

#include <string>

#include "google/protobuf/message.h"

namespace bramah::sim {

// The message in text format, on one line. Unlike ShortDebugString, which recent versions of Protocol Buffers vary on purpose,
// this is the same in every process.
std::string ShortText(const google::protobuf::Message& message);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_BASE_SHORT_TEXT_H_
