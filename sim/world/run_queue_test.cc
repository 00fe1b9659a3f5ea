#include "sim/world/run_queue.h"

#include <gtest/gtest.h>

#include <string>

namespace bramah::sim {
namespace {

TEST(RunQueue, ClientsAndTheListenerTakeTurnsAndReplicasPassThem) {
  v1::Cpu cpu;
  cpu.set_accept_batch(2);
  RunQueue queue;
  queue.Push(0, {.kind = Happening::kFrame, .a = 1}, true, cpu);
  for (const uint32_t dial : {7, 8, 9}) queue.Push(0, {.kind = Happening::kDialed, .a = dial}, true, cpu);
  queue.Push(0, {.kind = Happening::kFrame, .a = 2}, true, cpu);
  queue.Push(0, {.kind = Happening::kDown, .a = 1}, true, cpu);
  queue.Push(0, {.kind = Happening::kFrame, .a = 5}, /*of_client=*/false, cpu);
  std::string order;
  for (; !queue.empty(); order += ' ') {
    for (const Happening& what : queue.Pop(0, cpu)) order += std::to_string(what.a);
  }
  EXPECT_EQ(order, "11 5 7 8 2 9 ");
}

}  // namespace
}  // namespace bramah::sim
