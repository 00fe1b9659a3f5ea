// Two functions that GCC 16 refers to and Debian 12's libstdc++ lacks, for the shared libraries; see link_shared.
//
// Those of libstdc++.a would bring a second set of standard streams, and a terminate handler that the program cannot set.
#include <cxxabi.h>

#include <exception>
#include <ios>

namespace {

// An older libstdc++ leaves it to its users to construct the standard streams.
const std::ios_base::Init kStreams;

}  // namespace

// <iostream> refers to this function, and never calls it.
void RequireStreams() asm("_ZSt21ios_base_library_initv");
void RequireStreams() {}

// Ends the process when an exception leaves a noexcept function.
[[noreturn]] void TerminateWith(void* exception) noexcept asm("__cxa_call_terminate");
void TerminateWith(void* exception) noexcept {
  if (exception != nullptr) abi::__cxa_begin_catch(exception);  // so that the handler can print it
  std::terminate();
}
