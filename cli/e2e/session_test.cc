// What a command says when its endpoints or its user's name are of no use: real processes, real TCP.
#include <stdlib.h>

#include <filesystem>
#include <memory>
#include <string>

#include "cli/testing/test_binary.h"
#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

// A cell of one replica that serves.
class Cell {
 public:
  explicit Cell(const std::string& name) {
    std::string pattern = testing::TempDir() + "/cell-XXXXXX";
    EXPECT_NE(mkdtemp(pattern.data()), nullptr);
    scratch_ = pattern;
    up_ = StartBramah({"cell", "up", "-n", "1", "--name", name}, {{"TMPDIR", scratch_}});
    EXPECT_TRUE(WaitFor([&] { return up_->out().find("\nmaster: ") != std::string::npos || up_->process().Poll(); })) << up_->err();
  }
  ~Cell() {
    up_.reset();
    std::filesystem::remove_all(scratch_);
  }
  std::string endpoint() const {
    const std::string mark = "export BRAMAH_ENDPOINTS=";
    const std::string out = up_->out();
    const size_t begin = out.find(mark) + mark.size();
    return out.substr(begin, out.find('\n', begin) - begin);
  }

 private:
  std::string scratch_;
  std::unique_ptr<Background> up_;
};

TEST(CellSessionTest, EndpointsOfTwoCellsAreRefusedAndNamed) {
  const Cell one("same");
  const Cell two("same");
  const Cell other("other");
  const Environment same = {{"BRAMAH_ENDPOINTS", one.endpoint() + "," + two.endpoint()}};
  for (const std::string path : {"/ls/local/f", "/ls/same/f"}) {
    const Finished put = Bramah({"put", path, "x"}, same);
    EXPECT_EQ(put.code, 78) << put.err;
    EXPECT_NE(put.err.find("mixed_cells"), std::string::npos) << put.err;
    EXPECT_NE(put.err.find(one.endpoint() + " to 'same'"), std::string::npos) << put.err;
    EXPECT_NE(put.err.find(two.endpoint() + " to 'same'"), std::string::npos) << put.err;
  }
  EXPECT_NE(Bramah({"proxy", "--listen", "127.0.0.1:0"}, same).err.find("mixed_cells"), std::string::npos);
  const Environment names = {{"BRAMAH_ENDPOINTS", one.endpoint() + "," + other.endpoint()}};
  EXPECT_EQ(Bramah({"cat", "--read", "stale", "/ls/local/f"}, names).code, 78);
  EXPECT_EQ(Bramah({"put", "/ls/same/f", "x"}, names).code, 0) << "who names the cell means that one";
  EXPECT_EQ(Bramah({"cat", "/ls/same/f"}, {{"BRAMAH_ENDPOINTS", one.endpoint()}}).out, "x");
}

TEST(CellSessionTest, NamesThatNoServerCanReadAreRefusedAtOnce) {
  const Environment nobody = {{"BRAMAH_ENDPOINTS", "127.0.0.1:1"}};
  const Finished principal = Bramah({"--principal", "ann\xff", "ls", "/ls/local"}, nobody);
  EXPECT_EQ(principal.code, 64);
  EXPECT_NE(principal.err.find("UTF-8"), std::string::npos) << principal.err;
}

}  // namespace
}  // namespace bramah::cli
