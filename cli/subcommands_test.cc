// Every option of the program against every ordinary spelling of its type: as a flag, as a variable and in a configuration file.
// cli/e2e/file_arguments_test.cc covers what FILE and DIR arguments name.
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "cli/misuse.h"
#include "cli/testing/option_table.h"
#include "gtest/gtest.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

struct Spellings {
  std::vector<std::string> same;   // all mean what the first one means
  std::vector<std::string> wrong;  // rejected while the command line is parsed
};

// Names, paths and contents may contain any character, so that no two spellings are the same.
bool IsVerbatimType(const std::string& type) {
  return std::set<std::string>{"NAME", "PATH", "FILE", "DIR", "V", "VALUE", "..."}.contains(type);
}

std::vector<std::string> ListSpellings(const std::string& first, const std::string& second) {
  std::vector<std::string> lists;
  for (const char* separator : {",", ", ", " , ", " ", "\n", ",\r\n  ", ",,"})
    lists.push_back(absl::StrCat(first, separator, second));
  lists.push_back(lists[0] + ",");
  return lists;
}

// A new type of option needs a row here.
const std::map<std::string, Spellings>& SpellingsByType() {
  static const Spellings kCount = {{"3", "+3", "03", "0x3"},
                                   {"", "-1", "010", "1.5", "1 2", "1,000", "3x", "99999999999999999999"}};
  static const std::map<std::string, Spellings> kTypes = {
      {"flag", {{"true", "TRUE", "True", "yes", "on", "1"}, {"perhaps", "1x"}}},
      {"N", kCount},
      {"PPM", kCount},
      {"INTEGER", {{"-3", "-03", "-0x3"}, {"", "-", "--3", "-010", "1.5", "9223372036854775808"}}},
      {"DURATION",
       {{"1500ms", "1.5s", "1s500ms", "1s 500ms", "1.5 s", "1.5S", "1500MS", "1.5sec", "1.5 seconds", "0.025min",
         "1500000\xc2\xb5s"},
        {"", "5", "-1s", "1,5s", "1 5s", "1.5.s", "inf", "721h"}}},
      {"HOST:PORT", {{"[::1]:7001"}, {}}},
      {"HOST:PORT,...", {ListSpellings("[::1]:7001", "b:7002"), {}}},
      {"ID=HOST:PORT", {{"4=a:7001", "4 = a:7001"}, {"", "4", "0=a:1", "4=a", "4=http://a:1", "4294967296=a:1"}}},
      {"ID=HOST:PORT,...", {ListSpellings("1=a:7001", "2=b:7002"), {"a:1", "1=a:1,1=a:2", "1=,2=b:2"}}},
      {"N,...", {ListSpellings("1", "2"), {"1,two"}}},
      {"PRINCIPAL", {{"Ann"}, {std::string(256, 'a')}}},
      {"PRINCIPAL,...", {ListSpellings("Ann", "bob"), {","}}},
      {"CHECKER,...", {ListSpellings("raft.durable_before_ack", "raft.configuration"), {"raft.none"}}},
      {"EXCUSE,...", {ListSpellings("late_sync", "damaged_disk"), {"none"}}},
      {"STEP,...", {ListSpellings("r1:timeout", "r2:receive:1"), {}}},
      {"FORM", {{"json", "JSON"}, {"xml"}}},
      {"P", {{"power", "Power"}, {}}},
      {"ID", {{"00000000000000ab", "00000000000000AB", "0x00000000000000ab"}, {}}},
      {"A..B", {{"1..20", "1 .. 20", "0x1..0x14"}, {}}},
      {"N|master", {{"3", "+3", "0x3"}, {"", "-1", "leader", "4294967296"}}},
      {"LOGIN", {{"sasl:super"}, {"", "super", "sasl:", "digest:super:password", "ip:10.0.0.1"}}},
      {"SEED|PLAN", {{"7"}, {}}},
      {"SEQUENCER", {{"s1.Token"}, {}}},
      {"VERSION", {{"0.3"}, {}}},
      {"I/N", {{"1/4"}, {}}},
      {"NAME=VALUE", {{"operation.path=/Top"}, {"", "no_pre_vote", "prevote=true", "lease=12", "loss_ppm=-1"}}},
      {"NAME=A,B", {{"operation.path=/Top,/top"}, {}}},
      {"STEP|TIME", {{"2s", "2S"}, {"", "0", "-1", "2.5", "soon"}}},
      {"PROCESS,...", {ListSpellings("r1", "c2"), {}}},
  };
  return kTypes;
}

// Includes what a copy from a web page, a file saved on Windows or `$(cat FILE)` leaves around a value.
std::optional<Spellings> SpellingsOf(const OptionRow& row) {
  Spellings spellings;
  if (row.type == "choice") {
    const std::string shown = row.option->get_type_name();
    const std::vector<std::string> words = absl::StrSplit(shown.substr(shown.find(":{") + 2), absl::ByAnyChar(",}"));
    spellings = {{words[0], absl::AsciiStrToUpper(words[0])}, {"", words[0] + "x"}};
  } else if (SpellingsByType().contains(row.type)) {
    spellings = SpellingsByType().at(row.type);
  } else {
    return std::nullopt;
  }
  const std::string plain = spellings.same[0];
  for (const char* blank : {" ", "\t", "\n", "\r", "\r\n", "\xc2\xa0", "\xe2\x80\x8b", "\xef\xbb\xbf"})
    spellings.same.insert(spellings.same.end(), {blank + plain, plain + blank});
  return spellings;
}

// The value that the subcommand has received.
std::string MeaningOf(const OptionRow& row) {
  if (row.option->count() == 0) return "nothing";
  if (row.type == "flag") return row.option->as<bool>() ? "true" : "false";
  const std::string text = absl::StrJoin(row.option->results(), ",");
  return row.type == "DURATION" ? FormatDuration(ParseDuration(text).value_or(0)) : text;
}

constexpr std::string_view kRejected = "rejected: ";

std::string MeaningAsFlag(const OptionRow& row, const std::string& text) {
  try {
    row.option->clear();
    row.option->add_result(text);
    row.option->run_callback();
    return MeaningOf(row);
  } catch (const CLI::ParseError& error) {
    return std::string(kRejected) + error.what();
  }
}

TEST(SubcommandsTest, EveryOptionHasAKnownType) {
  OptionTable table;
  for (const OptionRow& row : table.Rows())
    EXPECT_TRUE(IsVerbatimType(row.type) || SpellingsOf(row).has_value()) << row.name << " has the type " << row.type;
  EXPECT_GT(table.Rows().size(), 150U);
}

TEST(SubcommandsTest, EveryOptionTakesEverySpellingOfItsType) {
  OptionTable table;
  for (const OptionRow& row : table.Rows()) {
    const std::optional<Spellings> spellings = SpellingsOf(row);
    if (!spellings.has_value()) continue;
    const std::string meant = MeaningAsFlag(row, spellings->same[0]);
    EXPECT_FALSE(meant.starts_with(kRejected)) << row.name << ": " << meant;
    for (const std::string& text : spellings->same)
      EXPECT_EQ(MeaningAsFlag(row, text), meant) << row.name << " (" << row.type << ") '" << Escaped(text) << "'";
  }
}

TEST(SubcommandsTest, EveryOptionRejectsWhatIsNotOfItsType) {
  OptionTable table;
  for (const OptionRow& row : table.Rows()) {
    for (const std::string& text : SpellingsOf(row).value_or(Spellings()).wrong)
      EXPECT_TRUE(MeaningAsFlag(row, text).starts_with(kRejected)) << row.name << " (" << row.type << ") '" << text << "'";
  }
}

TEST(SubcommandsTest, NamesPathsAndContentsArriveUnchanged) {
  OptionTable table;
  for (const OptionRow& row : table.Rows()) {
    if (!IsVerbatimType(row.type)) continue;
    for (const char* text : {" Two words, ", "010", "a\xc2\xa0"}) EXPECT_EQ(MeaningAsFlag(row, text), text) << row.name;
  }
}

TEST(SubcommandsTest, NoOptionSilentlyLosesItsValueToAnUnsetVariable) {
  OptionTable table;
  for (const OptionRow& row : table.Rows()) {
    if (row.type == "flag" || row.option->get_positional()) continue;
    const auto lost = [&](const std::string& suffix, const std::string& next) {
      std::vector<std::string> args = absl::StrSplit(row.name + suffix, ' ');
      args.push_back(next);
      return FindLostValues(table.app, args);
    };
    for (const char* next : {"--plaintext", "--timeout=1s", "-o"}) {
      EXPECT_TRUE(lost("", next).failure.has_value() && lost("=", next).failure.has_value()) << row.name << " " << next;
      EXPECT_FALSE(lost(std::string("=") + next, "--plaintext").failure.has_value()) << row.name << "=" << next;
    }
    for (const char* next : {"x", "-", "-1", "--no-option"})
      EXPECT_TRUE(!lost("", next).failure.has_value() && lost("", next).warnings.empty()) << row.name << " " << next;
    EXPECT_EQ(lost("=", "x").warnings.size(), 1U) << row.name;
    const bool names = row.type == "FILE" || row.type == "DIR" || row.type == "PRINCIPAL";
    EXPECT_EQ(lost("", "").warnings.size(), names ? 1U : 0U) << row.name;
  }
}

TEST(SubcommandsTest, EverySpellingOfZeroHasTheSameEffect) {
  OptionTable table;
  for (const OptionRow& row : table.Rows()) {
    if (row.type != "DURATION") continue;
    for (const char* text : {"0", "0ms", "0.0s", "0m"}) {
      EXPECT_EQ(MeaningAsFlag(row, text).starts_with(kRejected), MeaningAsFlag(row, "0s").starts_with(kRejected))
          << row.name << " '" << text << "'";
    }
  }
}

TEST(SubcommandsTest, ANumberOutOfRangeGetsAShortMessage) {
  OptionTable table;
  for (const OptionRow& row : table.Rows()) {
    if (row.type != "N") continue;
    for (const char* text : {"0", "4294967296"}) EXPECT_LT(MeaningAsFlag(row, text).size(), 100U) << row.name << " " << text;
  }
}

std::string GlobalsIn(const Context& context) {
  return absl::StrCat(absl::StrJoin(context.endpoints, "|"), " ", context.timeout, " ", context.json ? "json" : "text", " ",
                      context.principal, " ", context.tls_directory);
}

// The help of a global option ends with its variable in brackets.
TEST(SubcommandsTest, AVariableMeansWhatItsOptionMeans) {
  OptionTable flags;
  OptionTable variables;
  for (const OptionRow& row : flags.Rows()) {
    const std::string& help = row.option->get_description();
    const size_t at = help.find("[BRAMAH_");
    const std::optional<Spellings> spellings = SpellingsOf(row);
    if (at == std::string::npos || !spellings.has_value()) continue;
    const std::string variable = help.substr(at + 1, help.size() - at - 2);
    const auto effect = [](const OptionTable& table) {
      Context context = table.context;
      context.json = false;
      context.endpoints = {"192.0.2.1:1"};
      testing::internal::CaptureStderr();
      table.globals.WarnOfPlaintext(context);
      return GlobalsIn(table.context) + testing::internal::GetCapturedStderr();
    };
    flags.context = {};
    MeaningAsFlag(row, spellings->same[0]);
    const std::string meant = effect(flags);
    for (const std::string& text : spellings->same) {
      variables.context = {};
      setenv(variable.c_str(), text.c_str(), 1);
      EXPECT_FALSE(variables.globals.ReadEnvironment().has_value()) << variable << " '" << Escaped(text) << "'";
      EXPECT_EQ(effect(variables), meant) << variable << " '" << Escaped(text) << "'";
    }
    unsetenv(variable.c_str());
  }
}

// What `bramah server --config FILE` gives the option `name` if the file contains `text`.
std::string MeaningInFile(const std::string& name, const std::string& text) {
  const std::string path = testing::TempDir() + "/spellings.conf";
  std::ofstream(path, std::ios::binary) << text;
  OptionTable table;
  table.app.parse(std::vector<std::string>{"--print-config", path, "--config", "server"});  // CLI11 wants them reversed
  std::filesystem::remove(path);
  for (const OptionRow& row : table.Rows()) {
    if (row.name == name) return MeaningOf(row);
  }
  return "no such option";
}

std::vector<std::string> FilesWith(const std::string& key, const Spellings& spellings) {
  const std::string& plain = spellings.same[0];
  const std::string line = key + " = " + plain;
  std::vector<std::string> files = {line + "\r\n",
                                    "# mine\r" + line + "\r",
                                    "# mine\r" + line + "\n",
                                    "\xef\xbb\xbf" + line,
                                    "\t" + key + "=" + plain + " # why",
                                    line + "\xc2\xa0# why",
                                    "\xc2\xa0" + key + "\xc2\xa0=\xc2\xa0\"" + plain + "\"\xc2\xa0",
                                    key + " = '" + plain + "'",
                                    "--" + line,
                                    absl::AsciiStrToUpper(absl::StrReplaceAll(key, {{"-", "_"}})) + " = " + plain};
  for (const std::string& text : spellings.same) {
    if (text.find_first_of("\r\n") == std::string::npos) files.push_back(absl::StrCat(key, " = ", text));
  }
  if (plain.find(',') != std::string::npos && plain[0] != '[') {
    for (const char* separator : {",\n", "\n"})
      files.push_back(absl::StrCat(key, " = [\n", absl::StrReplaceAll(plain, {{",", separator}}), "\n]\n"));
  }
  return files;
}

TEST(SubcommandsTest, AKeyOfTheConfigurationMeansWhatItsOptionMeans) {
  OptionTable table;
  for (const OptionRow& row : table.Rows()) {
    if (!row.name.starts_with("server --") || !row.option->get_configurable()) continue;
    const Spellings spellings = SpellingsOf(row).value_or(Spellings{{"My name"}, {}});
    const std::string meant = MeaningAsFlag(row, spellings.same[0]);
    for (const std::string& file : FilesWith(row.option->get_single_name(), spellings))
      EXPECT_EQ(MeaningInFile(row.name, file), meant) << "'" << Escaped(file) << "'";
  }
}

TEST(SubcommandsTest, HelpListsEverySubcommandInAGroup) {
  OptionTable table;
  const std::set<std::string> headings = {"Use a cell", "Operate a cell", "Simulate"};
  for (const CLI::App* verb : table.app.get_subcommands([](const CLI::App*) { return true; }))
    EXPECT_EQ(headings.contains(verb->get_group()), verb->get_name() != "manual") << verb->get_name();
  const std::string help = table.app.help();
  EXPECT_NE(help.find("\nUse a cell:\n  lock "), std::string::npos) << help;
  EXPECT_NE(help.find("\nOperate a cell:\n  server "), std::string::npos) << help;
}

TEST(SubcommandsTest, NoHelpShowsTheNotationOfTheParser) {
  OptionTable table;
  std::vector<const CLI::App*> verbs = {&table.app};
  for (size_t i = 0; i < verbs.size(); ++i) {
    const std::string help = verbs[i]->help();
    for (const char* noise : {"REQUIRED", "UINT", ":INT", " TEXT", ":{", "4294967295", "Excludes:", "FILE FILE", "... ..."})
      EXPECT_EQ(help.find(noise), std::string::npos) << noise << " in\n" << help;
    for (const CLI::App* below : verbs[i]->get_subcommands([](const CLI::App*) { return true; })) verbs.push_back(below);
  }
  EXPECT_GT(verbs.size(), 60U);
}

}  // namespace
}  // namespace bramah::cli
