// A drawing as a tree of SVG elements. A file and a page show the same tree, and text stays text in both.
#ifndef BRAMAH_LAB_COMPARE_SVG_H_
#define BRAMAH_LAB_COMPARE_SVG_H_

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace bramah::lab {

struct SvgElement {
  using Attributes = std::vector<std::pair<std::string, std::string>>;

  // Appends a child. The result is valid until the next child is added.
  SvgElement& Add(std::string child_tag, Attributes child_attributes, std::string child_text = "");

  std::string tag;             // Tags and the names of attributes are not escaped, so they must not come from a user.
  Attributes attributes = {};  // Names and values. A value, like `text`, may hold any bytes.
  std::string text = {};
  std::vector<SvgElement> children = {};
};

// Formats a coordinate or a length, with at most two decimals.
std::string SvgNumber(double pixels);

// Returns `text` as a drawing shows it: what Escaped replaces, and what XML forbids, is written as \x1b or \uffff.
std::string ShownInSvg(std::string_view text);

// Returns a well-formed XML document. REQUIRES: `root` has the tag "svg".
std::string SvgDocument(SvgElement root);

// Returns the tree for a page. Each element is an array of its tag, an object with its attributes, its text and its children.
nlohmann::ordered_json SvgJson(const SvgElement& element);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMPARE_SVG_H_
