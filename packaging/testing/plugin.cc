// A shared object that uses the library, as an extension of an interpreter does.
#include <functional>
#include <iostream>
#include <string>

#include "bramah/client.h"

// Takes the lock of that name, and calls `meanwhile` while it holds the lock. Returns whether both succeeded.
extern "C" bool WithLock(const std::string& name, const std::function<bool()>& meanwhile) {
  absl::StatusOr<bramah::Session> session = bramah::Session::Open();
  const absl::StatusOr<bramah::Lock> lock = session.ok() ? session->Acquire("/ls/local/" + name) : session.status();
  if (!lock.ok()) {
    std::cerr << lock.status() << "\n";
    return false;
  }
  return meanwhile() && lock->held();
}
