// Loads copies of plugin.cc, each while the earlier ones hold a lock. usage: load_plugins local|global PLUGIN...
#include <dlfcn.h>

#include <functional>
#include <iostream>
#include <string>

namespace {

using WithLock = bool(const std::string&, const std::function<bool()>&);

bool Fail(const char* why) {
  std::cerr << why << "\n";
  return false;
}

bool Load(char** paths, int scope, int number) {
  if (*paths == nullptr) return true;
  void* const plugin = dlopen(*paths, RTLD_NOW | scope);
  void* const function = plugin == nullptr ? nullptr : dlsym(plugin, "WithLock");
  if (function == nullptr) return Fail(dlerror());
  const auto load_the_rest = [=] { return Load(paths + 1, scope, number + 1); };
  if (!reinterpret_cast<WithLock*>(function)("plugin" + std::to_string(number), load_the_rest)) return false;

  // bramah::v1::Code_descriptor() builds all descriptors of this copy, which a session needs only for rare errors.
  void* const describe = dlsym(plugin, "_ZN6bramah2v115Code_descriptorEv");
  if (describe == nullptr) return Fail(dlerror());
  if (reinterpret_cast<const void* (*)()>(describe)() == nullptr) return Fail("a copy of the library has no descriptors");

  // Other libraries of the process point into each copy of ours, so none may be unmapped.
  dlclose(plugin);
  Dl_info library;
  return dladdr(describe, &library) != 0 || Fail("dlclose has unmapped the library");
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 3) return 2;
  return Load(argv + 2, std::string(argv[1]) == "global" ? RTLD_GLOBAL : RTLD_LOCAL, 1) ? 0 : 1;
}
