// ServiceCall: one stage of a read or write that a user's simulated service records in its SimulatedHistory. Observers of a run
// get the stage as a sentence of the timeline. This file writes that sentence, and parses it for the page of the run.
#ifndef BRAMAH_SIM_TRACE_SERVICE_CALL_H_
#define BRAMAH_SIM_TRACE_SERVICE_CALL_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace bramah::sim {

struct ServiceCall {
  enum Stage : uint8_t {
    kBegins,   // The call begins. `text` is the name of its object.
    kWrites,   // The call is a write. `text` is the value.
    kWritten,  // The write has returned. `text` is empty.
    kRead,     // The call has returned as a read. `text` is the value.
  };

  uint64_t number = 0;  // The number of the call among all calls of the service.
  Stage stage = kBegins;
  std::string text;

  // Returns the sentence without the name of the process: "call 7 of the service reads 'v3'".
  std::string Text() const;
  // The inverse of Text. Returns std::nullopt for any other sentence.
  static std::optional<ServiceCall> Parse(std::string_view sentence);
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_TRACE_SERVICE_CALL_H_
