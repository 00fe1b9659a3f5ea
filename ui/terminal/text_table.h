// TextTable: rows of text in aligned columns, for people and for scripts that split lines at white space.
#ifndef BRAMAH_UI_TERMINAL_TEXT_TABLE_H_
#define BRAMAH_UI_TERMINAL_TEXT_TABLE_H_

#include <cstddef>
#include <string>
#include <vector>

namespace bramah::inline ui {

// A column is as wide as its widest cell, in characters, and two spaces separate it from the next. No line ends with padding.
class TextTable {
 public:
  using Row = std::vector<std::string>;

  // Aligns the columns from `first` to `last`, counted from 0, to the right. Call it before adding rows.
  void AlignRight(size_t first, size_t last);
  // Adds a heading or a row, with each cell Escaped. A row may have fewer cells than others. Its last cell, unless that is
  // aligned to the right, widens no column, so a remark can take the place of several cells.
  void Add(Row row);
  // Widens the columns as Add would. It keeps a table aligned that is printed before all of its rows are known.
  void MakeRoomFor(const Row& row);

  // Returns the lines of the rows that were added since the last call. The columns keep their widths for later rows.
  std::string TakeLines();
  // Writes TakeLines to standard output.
  void Print();

 private:
  bool IsRightAligned(size_t column) const { return right_begin_ <= column && column < right_end_; }

  size_t right_begin_ = 0;
  size_t right_end_ = 0;
  std::vector<size_t> widths_;
  std::vector<Row> rows_;
};

}  // namespace bramah::inline ui

#endif  // BRAMAH_UI_TERMINAL_TEXT_TABLE_H_
