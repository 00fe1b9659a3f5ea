#include "lab/compare/svg.h"

#include <cmath>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "ui/terminal/text.h"

namespace bramah::lab {
namespace {

std::string XmlText(std::string_view text) {
  return absl::StrReplaceAll(ShownInSvg(text), {{"&", "&amp;"}, {"<", "&lt;"}, {">", "&gt;"}, {"\"", "&quot;"}});
}

void AppendXml(const SvgElement& element, std::string& xml) {
  absl::StrAppend(&xml, "<", element.tag);
  for (const auto& [name, value] : element.attributes) absl::StrAppend(&xml, " ", name, "=\"", XmlText(value), "\"");
  if (element.text.empty() && element.children.empty()) {
    xml += "/>\n";
    return;
  }
  absl::StrAppend(&xml, ">", XmlText(element.text), element.children.empty() ? "" : "\n");
  for (const SvgElement& child : element.children) AppendXml(child, xml);
  absl::StrAppend(&xml, "</", element.tag, ">\n");
}

}  // namespace

SvgElement& SvgElement::Add(std::string child_tag, Attributes child_attributes, std::string child_text) {
  children.push_back({std::move(child_tag), std::move(child_attributes), std::move(child_text)});
  return children.back();
}

std::string SvgNumber(double pixels) { return absl::StrFormat("%.9g", std::round(100 * pixels) / 100); }

std::string ShownInSvg(std::string_view text) {
  return absl::StrReplaceAll(Escaped(text), {{"\xef\xbf\xbe", "\\ufffe"}, {"\xef\xbf\xbf", "\\uffff"}});
}

std::string SvgDocument(SvgElement root) {
  root.attributes.insert(root.attributes.begin(), {"xmlns", "http://www.w3.org/2000/svg"});
  std::string xml = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n";
  AppendXml(root, xml);
  return xml;
}

nlohmann::ordered_json SvgJson(const SvgElement& element) {
  nlohmann::ordered_json attributes = nlohmann::ordered_json::object();
  for (const auto& [name, value] : element.attributes) attributes[name] = ShownInSvg(value);
  nlohmann::ordered_json children = nlohmann::ordered_json::array();
  for (const SvgElement& child : element.children) children.push_back(SvgJson(child));
  return nlohmann::ordered_json::array({element.tag, attributes, ShownInSvg(element.text), children});
}

}  // namespace bramah::lab
