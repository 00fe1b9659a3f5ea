#include "lab/commands/options/variant_names.h"

#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "gtest/gtest.h"

namespace bramah::lab {
namespace {

// Returns the coordinates of the directories as "(NAME TEXT NUMBER UNIT)", with a ";" after each variant.
std::string AxesOfDirectories(const std::vector<std::string>& directories) {
  std::vector<Variant> variants = VariantsOfDirectories(directories);
  NumberCoordinates(variants);
  std::string text;
  for (const Variant& variant : variants) {
    for (const Coordinate& at : variant.coordinates) {
      absl::StrAppend(&text, "(", at.name, " ", at.text, at.number.has_value() ? absl::StrCat(" ", *at.number, at.unit) : "",
                      ")");
    }
    text += ";";
  }
  return text;
}

TEST(VariantNamesTest, AnOddValueIsSafeInADirectoryAndComesBackAsText) {
  const std::vector<Coordinate> odd = {{"operation.path", "/a,b=%41\n"}, {"plan", "../<x>.plan"}};
  EXPECT_EQ(VariantDirectoryName(odd), "operation.path=%2Fa%2Cb%3D%2541%0A,plan=..%2F%3Cx%3E.plan");
  EXPECT_EQ(VariantsOfDirectories({"out/" + VariantDirectoryName(odd), "out/operation.path=b,plan=c"})[0].name,
            "operation.path=/a,b=%41\n,../<x>.plan");
}

TEST(VariantNamesTest, LongValuesGetShortDirectoriesThatDiffer) {
  const std::string first = VariantDirectoryName({{"operation.value", std::string(300, '/') + "a"}});
  EXPECT_LE(first.size(), 255U);
  EXPECT_NE(first, VariantDirectoryName({{"operation.value", std::string(300, '/') + "b"}}));
}

TEST(VariantNamesTest, DirectoriesGiveTheirCoordinatesAndNumbers) {
  using Paths = std::vector<std::string>;
  for (const auto& [directories, axes] :
       {std::pair(Paths{"out/replicas=3/", "replicas=5"}, "(replicas 3 3);(replicas 5 5);"),
        {{"fault.amount=0", "fault.amount=1500us"}, "(fault.amount 0 0ms);(fault.amount 1500us 1.5ms);"},
        {{"fault.amount=7", "fault.amount=1ms"}, "(fault.amount 7);(fault.amount 1ms);"},
        {{"sessions_max=0", "sessions_max=2"}, "(sessions_max 0);(sessions_max 2);"},
        {{"a+b=3+3", "a+b=4+2"}, "(a+b 3+3);(a+b 4+2);"},
        {{"n=1,plan=1", "n=2,plan=2"}, "(n 1 1)(plan 1);(n 2 2)(plan 2);"},
        {{"n=1,turns=true", "n=1,turns=false"}, "(turns true);(turns false);"},
        {{"old/n=1", "new/n=1"}, ";;"},
        {{"n=1", "m=2"}, ";;"},
        {{"n=1", "base"}, ";;"}})
    EXPECT_EQ(AxesOfDirectories(directories), axes) << directories[0];
}

}  // namespace
}  // namespace bramah::lab
