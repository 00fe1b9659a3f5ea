#include "net_real/metrics/machine_metrics.h"

#include <filesystem>
#include <fstream>
#include <string>

#include "core/api/files.h"
#include "gtest/gtest.h"

namespace bramah::net_real {
namespace {

TEST(MachineMetricsTest, MeasuresTheLogAndTheLatestSnapshot) {
  const std::filesystem::path directory = std::filesystem::path(testing::TempDir()) / "measured";
  std::filesystem::create_directory(directory);
  const auto write = [&directory](const std::string& name, size_t size) {
    std::ofstream(directory / name) << std::string(size, '.');
  };
  write(FileName({FileKind::kSegment, 1}), 100);
  write(FileName({FileKind::kSegment, 2}), 20);
  write(FileName({FileKind::kSnapshot, 7}), 3);
  write(FileName({FileKind::kSnapshot, 12}), 4);
  write(FileName({FileKind::kSnapshotTmp, 15}), 5);
  write("notes", 1000);
  const DiskMetrics disk = MeasureDisk(directory.string());
  EXPECT_EQ(disk.log_bytes, 120u);
  EXPECT_EQ(disk.snapshot_bytes, 4u);
  EXPECT_GT(disk.snapshot_seconds, 0);
  EXPECT_GE(disk.size_bytes, disk.free_bytes);
  std::filesystem::remove_all(directory);
  EXPECT_EQ(MeasureDisk(directory.string()).log_bytes, 0u);
}

TEST(MachineMetricsTest, MeasuresThisProcess) {
  const ProcessMetrics process = MeasureProcess();
  EXPECT_GT(process.start_seconds, 0);
  EXPECT_GT(process.resident_bytes, 0u);
  EXPECT_GE(process.virtual_bytes, process.resident_bytes);
  EXPECT_GT(process.open_files, 0u);
  EXPECT_LE(process.open_files, process.open_files_max);
  EXPECT_EQ(process.start_seconds, MeasureProcess().start_seconds);
}

}  // namespace
}  // namespace bramah::net_real
