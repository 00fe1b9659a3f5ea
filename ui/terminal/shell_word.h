// Words as POSIX shells and bash write and read them. Nothing is ever expanded.
#ifndef BRAMAH_UI_TERMINAL_SHELL_WORD_H_
#define BRAMAH_UI_TERMINAL_SHELL_WORD_H_

#include <string>
#include <string_view>
#include <vector>

namespace bramah::inline ui {

// What a shell reads as `text`, on one line and without commands to a terminal: as it is if it needs no quotes, else in '...', or
// in $'...' (bash, zsh, ksh, POSIX 2024) if there is anything that Escaped would change.
std::string Quoted(std::string_view text);
// A command line that can be pasted into a shell.
std::string QuotedLine(const std::vector<std::string>& words);

// Whether `text` begins with a quoted word: ', " or $'.
bool BeginsQuoted(std::string_view text);
// Takes the first word off `text`, and the blanks behind it: '...', "...", $'...' and \c as shells have them. Returns what is
// wrong with it, or an empty string.
std::string TakeShellWord(std::string_view* text, std::string* word);

}  // namespace bramah::inline ui

#endif  // BRAMAH_UI_TERMINAL_SHELL_WORD_H_
