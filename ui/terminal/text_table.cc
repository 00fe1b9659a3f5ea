#include "ui/terminal/text_table.h"

#include <algorithm>
#include <cstdio>
#include <utility>

#include "ui/terminal/text.h"

namespace bramah::inline ui {
namespace {

constexpr size_t kTableColumnGap = 2;

// In UTF-8, each character has one byte that is no continuation byte.
size_t CharactersInCell(const std::string& cell) {
  return static_cast<size_t>(std::ranges::count_if(cell, [](char byte) { return (byte & 0xc0) != 0x80; }));
}

}  // namespace

void TextTable::AlignRight(size_t first, size_t last) {
  right_begin_ = first;
  right_end_ = last + 1;
}

void TextTable::Add(Row row) {
  for (std::string& cell : row) cell = Escaped(cell);
  MakeRoomFor(row);
  rows_.push_back(std::move(row));
}

void TextTable::MakeRoomFor(const Row& row) {
  widths_.resize(std::max(widths_.size(), row.size()));
  for (size_t i = 0; i < row.size(); ++i) {
    if (i + 1 < row.size() || IsRightAligned(i)) widths_[i] = std::max(widths_[i], CharactersInCell(row[i]));
  }
}

std::string TextTable::TakeLines() {
  std::string lines;
  for (const Row& row : std::exchange(rows_, {})) {
    size_t spaces = 0;  // They are written only when text follows.
    for (size_t i = 0; i < row.size(); ++i) {
      const size_t padding = widths_[i] - std::min(widths_[i], CharactersInCell(row[i]));
      if (IsRightAligned(i)) spaces += padding;
      if (!row[i].empty()) {
        lines.append(spaces, ' ').append(row[i]);
        spaces = 0;
      }
      spaces += kTableColumnGap + (IsRightAligned(i) ? 0 : padding);
    }
    lines += '\n';
  }
  return lines;
}

// One large write would bypass the stream's buffer, and the final flush could not name the cause of a failure then.
void TextTable::Print() {
  for (const char character : TakeLines()) std::putchar(character);
}

}  // namespace bramah::inline ui
