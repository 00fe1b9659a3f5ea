// How the floor and its clients talk: messages of one length, back and forth.
#ifndef BRAMAH_TOOLS_PEERS_FLOOR_H_
#define BRAMAH_TOOLS_PEERS_FLOOR_H_

#include <array>
#include <cstdint>
#include <string_view>

namespace peers {

struct Message {
  enum Kind : uint32_t { kPut, kRead, kPass };  // kPass: a put that is told to the next client instead of its sender
  Kind kind = kPut;
  uint32_t lane = 0;
  uint32_t key = 0;
  std::array<char, 100> contents = {};
};

inline std::string_view BytesOf(const Message& message) { return {reinterpret_cast<const char*>(&message), sizeof message}; }

}  // namespace peers

#endif  // BRAMAH_TOOLS_PEERS_FLOOR_H_
