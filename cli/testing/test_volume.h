// SmallVolume: a file system in memory, which only this process and its children see. Mounting it needs root.
#ifndef BRAMAH_CLI_TESTING_TEST_VOLUME_H_
#define BRAMAH_CLI_TESTING_TEST_VOLUME_H_

#include <sched.h>
#include <sys/mount.h>

#include <cstdint>
#include <filesystem>
#include <string>
#include <utility>

namespace bramah::cli {

class SmallVolume {
 public:
  SmallVolume(std::string path, uint64_t bytes) : path_(std::move(path)) {
    std::filesystem::create_directory(path_);
    mounted_ = unshare(CLONE_NEWNS) == 0 && mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 &&
               mount("none", path_.c_str(), "tmpfs", 0, ("mode=700,size=" + std::to_string(bytes)).c_str()) == 0;
  }
  SmallVolume(const SmallVolume&) = delete;
  ~SmallVolume() { umount2(path_.c_str(), MNT_DETACH); }

  bool mounted() const { return mounted_; }

 private:
  std::string path_;
  bool mounted_ = false;
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_TESTING_TEST_VOLUME_H_
