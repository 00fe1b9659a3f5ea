#include "cli/files/batch_script.h"

#include <algorithm>
#include <array>
#include <utility>

#include "net_real/base/words.h"
#include "ui/terminal/shell_word.h"
#include "ui/terminal/text.h"

namespace bramah::cli {

using net_real::Failure;

const char* const kBatchGrammar =
    "  if PATH exists | absent | generation N | is VALUE    every guard must be true\n"
    "  put PATH VALUE        write an existing file\n"
    "  add PATH N            add N to the integer in an existing file\n"
    "  create PATH [VALUE]   create a file\n"
    "  mkdir PATH            create a directory\n"
    "  rm PATH               remove a node\n"
    "  else                  apply the following lines if a guard is false\n"
    "Empty lines and lines that begin with # are ignored.\n\n"
    "A PATH ends at the first space. Quote a PATH that contains spaces as in a shell: '/ls/local/my file', \"...\", or\n"
    "$'...' with \\n, \\t and \\xHH. Nothing is expanded. A VALUE is the literal rest of the line, including quotes:\n"
    "put /ls/local/a \"x\" writes three characters. Only after a quoted PATH can the VALUE be quoted too; its quotes are\n"
    "then removed, and it can contain line breaks. Ambiguous input is rejected: a backslash before a space, a tab in a\n"
    "PATH, 'put /ls/local/my file new' when a file named 'my file' exists, or a guard's literal VALUE that is in quotes\n"
    "or ends with a space.\n\n"
    "Every line is checked against the state before the batch. So no line can depend on another, as a file does on its\n"
    "new directory, and no two can change the same node. A guard other than 'absent' is an error if its PATH is missing.\n"
    "So is a put, add or rm, even in the branch that is not taken.\n\n"
    "The script may be UTF-8, or UTF-16 with a byte-order mark. It may have any consistent style of line endings.";

namespace {

constexpr std::array<std::string_view, 6> kLineWords = {"if", "put", "add", "create", "mkdir", "rm"};

Failure Malformed(uint64_t number, const std::string& what, const std::string& remedy = "see 'bramah batch --help'") {
  return {net_real::kExitUsage, "bad_batch", "line " + std::to_string(number) + ": " + what, remedy};
}

// The first word of `text`, which loses it and the blanks behind it.
std::string_view TakeWord(std::string_view* text) {
  const size_t end = std::min(text->find(' '), text->size());
  const std::string_view word = text->substr(0, end);
  text->remove_prefix(std::min(text->find_first_not_of(' ', end), text->size()));
  return word;
}

// What looks like a blank and is none; empty if there is nothing of the kind.
std::string FalseBlankIn(std::string_view word) {
  struct Known {
    std::string_view character;
    const char* name;
  };
  constexpr std::array<Known, 7> kKnown = {{{"\t", "a tab"},
                                            {"\r", "a carriage return"},
                                            {"\xc2\xa0", "a no-break space"},
                                            {"\xe2\x80\xaf", "a narrow no-break space"},
                                            {"\xe2\x80\x8b", "a zero-width space"},
                                            {"\xe3\x80\x80", "an ideographic space"},
                                            {"\xef\xbb\xbf", "a byte-order mark"}}};
  for (const Known& known : kKnown) {
    if (word.find(known.character) != std::string_view::npos) return known.name;
  }
  return "";
}

// `text` in lines, without their ends. Editors save either kind of line end, and the values must not show which.
std::optional<Failure> SplitLines(std::string_view text, std::vector<std::string_view>* lines) {
  std::optional<bool> windows;  // as of the first line that has ended
  while (!text.empty()) {
    const size_t end = std::min(text.find('\n'), text.size());
    std::string_view line = text.substr(0, end);
    const bool returns = line.ends_with('\r');
    const bool ended = end < text.size();
    if (ended && returns != windows.value_or(returns)) {
      return Malformed(lines->size() + 1,
                       std::string("ends ") + (returns ? "with" : "without") + " a carriage return, unlike the previous lines",
                       "use consistent line endings; to end a value with a carriage return, write $'...\\r' after a quoted PATH");
    }
    if (ended) windows = returns;
    if (returns && windows.value_or(true)) line.remove_suffix(1);
    lines->push_back(line);
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return std::nullopt;
}

// One line while it is read.
class LineReader {
 public:
  LineReader(uint64_t number, std::string_view text) : rest_(text) { line_.number = number; }

  std::string_view rest() const { return rest_; }
  BatchLine TakeLine() { return std::move(line_); }

  std::optional<Failure> ReadPath(std::string_view word) {
    std::string path;
    line_.quoted = BeginsQuoted(rest_);
    if (line_.quoted) {
      if (const std::string problem = TakeShellWord(&rest_, &path); !problem.empty()) return Malformed(line_.number, problem);
    } else {
      path = TakeWord(&rest_);
      if (auto failure = CheckPlain(word, path)) return failure;
    }
    if (path.empty()) return Malformed(line_.number, "'" + std::string(word) + "' requires a path");
    const std::optional<GlobalName> target = ParseGlobalName(path);
    if (target.has_value()) {
      line_.target = *target;
      return std::nullopt;
    }
    const std::string at = "line " + std::to_string(line_.number) + ": '" + path + "' ";
    if (FaultOfGlobalName(path) == v1::TOO_DEEP)
      return Failure{net_real::kExitUsage, "too_deep", at + "has more than 64 levels", "write a shorter path"};
    return Failure{net_real::kExitUsage, "bad_path", at + "is not a valid path",
                   "write /ls/<cell>/name/name in UTF-8: names of 1 to 255 bytes, no empty name, '.' or '..'"};
  }

  std::optional<Failure> ReadGuard() {
    v1::Command& guard = line_.part;
    guard.set_kind(v1::GUARD);
    const std::string_view what = TakeWord(&rest_);
    if (what == "is") {
      guard.set_equals(true);
      if (auto failure = CheckPlainGuard()) return failure;
      return ReadValue(&guard);
    }
    if (what == "absent") guard.set_path(line_.target.path);
    if ((what == "exists" || what == "absent") && rest_.empty()) return std::nullopt;
    const std::optional<int64_t> number = ParseInteger(rest_);
    guard.set_compare(true);
    guard.set_generation(static_cast<uint64_t>(number.value_or(0)));
    return what == "generation" && number.value_or(-1) >= 0 ? std::nullopt : Unexpected("if");
  }

  std::optional<Failure> ReadChange(std::string_view word) {
    v1::Command& change = line_.part;
    if (word == "create" || word == "mkdir") {
      change.set_kind(v1::CREATE);
      change.set_path(line_.target.path);
    }
    if (word == "mkdir") change.set_open_flags(v1::OPEN_DIRECTORY);
    if (word == "put") change.set_kind(v1::SET_CONTENTS);
    if (word == "put" || word == "create") return ReadValue(&change);
    if (word == "rm") change.set_kind(v1::DELETE);
    if ((word == "rm" || word == "mkdir") && rest_.empty()) return std::nullopt;
    const std::optional<int64_t> number = ParseInteger(rest_);
    change.set_kind(v1::ADD);
    change.set_delta(number.value_or(0));
    return word == "add" && number.has_value() ? std::nullopt : Unexpected(word);
  }

 private:
  // Where a shell, or a person, would see another PATH than the one up to the first blank.
  std::optional<Failure> CheckPlain(std::string_view word, std::string_view path) const {
    for (const std::string_view part : {word, path}) {
      if (const std::string found = FalseBlankIn(part); !found.empty())
        return Malformed(line_.number, found + " in '" + std::string(part) + "'",
                         "use a plain space, or quote a PATH that contains this character");
    }
    const std::string in_quotes = "write the whole PATH in quotes";
    if (path.ends_with('\\') && !rest_.empty())
      return Malformed(line_.number, "a backslash before a space is ambiguous", in_quotes);
    const std::string_view name = path.substr(std::min(path.rfind('/') + 1, path.size()));
    const bool opens = name.starts_with('"') || name.starts_with('\'');
    if (opens && !name.substr(1).ends_with(name[0]) && rest_.find(name[0]) != std::string_view::npos)
      return Malformed(line_.number, "a quote inside a PATH is part of the name, but this one appears to quote a space",
                       in_quotes);
    return std::nullopt;
  }

  // Such a guard would be false without a word.
  std::optional<Failure> CheckPlainGuard() const {
    if (line_.quoted && BeginsQuoted(rest_)) return std::nullopt;
    const std::string remedy = "quote both the PATH and the VALUE";
    if (net_real::TrimmedRight(rest_) != rest_)
      return Malformed(line_.number, "the guard's VALUE ends with white space", "remove it, or " + remedy);
    const bool has_quotes = rest_.size() > 1 && (rest_.front() == '"' || rest_.front() == '\'') && rest_.back() == rest_.front();
    if (!has_quotes) return std::nullopt;
    return Malformed(line_.number, "the quotes would be part of the guard's VALUE", "remove them, or " + remedy);
  }

  std::optional<Failure> ReadValue(v1::Command* part) {
    if (!line_.quoted || !BeginsQuoted(rest_)) {
      part->set_contents(std::string(rest_));
      return std::nullopt;
    }
    std::string value;
    if (const std::string problem = TakeShellWord(&rest_, &value); !problem.empty()) return Malformed(line_.number, problem);
    if (!rest_.empty()) return Malformed(line_.number, "unexpected text after a quoted VALUE", "quote the whole VALUE");
    part->set_contents(value);
    return std::nullopt;
  }

  std::optional<Failure> Unexpected(std::string_view word) const {
    return Malformed(line_.number, "'" + std::string(word) + "' has invalid arguments",
                     "see 'bramah batch --help'; quote a PATH that contains spaces");
  }

  BatchLine line_;
  std::string_view rest_;
};

}  // namespace

std::optional<Failure> ParseBatch(std::string_view text, BatchScript* script) {
  std::vector<std::string_view> lines;
  if (auto failure = SplitLines(text, &lines)) return failure;
  std::vector<BatchLine>* changes = &script->parts;
  for (size_t i = 0; i < lines.size(); ++i) {
    std::string_view line = lines[i];
    line.remove_prefix(std::min(line.find_first_not_of(" \t"), line.size()));
    if (line.empty() || line[0] == '#') continue;
    const std::string_view word = TakeWord(&line);
    if (word == "else" && line.empty() && changes == &script->parts) {
      changes = &script->otherwise;
      continue;
    }
    if (std::find(kLineWords.begin(), kLineWords.end(), word) == kLineWords.end() && FalseBlankIn(word).empty()) {
      return Malformed(i + 1,
                       word == "else" ? "'else' must be alone on its line, and may appear only once"
                                      : "'" + std::string(word) + "' is unknown",
                       "begin a line with if, put, add, create, mkdir or rm");
    }
    LineReader reader(i + 1, line);
    if (auto failure = reader.ReadPath(word)) return failure;
    const bool guard = word == "if";
    if (guard && changes != &script->parts) return Malformed(i + 1, "a guard cannot follow 'else'");
    if (auto failure = guard ? reader.ReadGuard() : reader.ReadChange(word)) return failure;
    (guard ? script->guards : *changes).push_back(reader.TakeLine());
  }
  if (!script->guards.empty() || !script->parts.empty()) return std::nullopt;
  return Failure{net_real::kExitUsage, "bad_batch", "the script has no operations", "see 'bramah batch --help'"};
}

std::vector<std::string> OtherPaths(const BatchLine& line) {
  std::vector<std::string> paths;
  if (line.quoted || line.part.kind() != v1::SET_CONTENTS || line.target.path == "/") return paths;
  const std::string& value = line.part.contents();
  for (size_t end = value.find(' '); end != std::string::npos; end = value.find(' ', end + 1)) {
    const std::string path = line.target.path + " " + value.substr(0, end);
    if (!IsCellPath(path)) break;  // a name that is too long does not become shorter
    paths.push_back(path);
  }
  return paths;
}

}  // namespace bramah::cli
