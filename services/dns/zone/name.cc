#include "services/dns/zone/name.h"

#include <cstddef>
#include <cstdint>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "services/dns/zone/ldns_ptr.h"

namespace bramah::dns {
namespace {

// Of labels that each follow their length. Nothing if one is empty, too long or cut off.
std::optional<std::string> InReverseOrder(std::string_view labels) {
  std::string reversed(labels.size(), '\0');
  while (!labels.empty()) {
    const size_t length = static_cast<uint8_t>(labels.front());
    if (length == 0 || length > LDNS_MAX_LABELLEN || length >= labels.size()) return std::nullopt;
    labels.copy(&reversed[labels.size() - length - 1], length + 1);
    labels.remove_prefix(length + 1);
  }
  return reversed;
}

}  // namespace

std::optional<Name> Name::FromText(std::string_view text) {
  if (text.ends_with('.')) text.remove_suffix(1);
  const std::vector<std::string> labels = absl::StrSplit(absl::AsciiStrToLower(std::string(text)), '.');
  std::optional<Name> name = Name();
  for (auto label = labels.rbegin(); label != labels.rend() && name.has_value(); ++label) name = name->Child(*label);
  return name;
}

std::optional<Name> Name::FromWire(std::string_view wire) {
  if (!wire.ends_with('\0') || wire.size() > LDNS_MAX_DOMAINLEN) return std::nullopt;
  std::optional<std::string> key = InReverseOrder(wire.substr(0, wire.size() - 1));
  if (!key.has_value()) return std::nullopt;
  Name name;
  name.key_ = *std::move(key);
  absl::AsciiStrToLower(&name.key_);  // no length is as large as 'A'
  return name;
}

std::optional<Name> Name::Child(std::string_view label) const {
  const bool plain = label.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_") == label.npos;
  const bool fits = label.size() <= LDNS_MAX_LABELLEN && key_.size() + label.size() + 2 <= LDNS_MAX_DOMAINLEN;
  if (label.empty() || !plain || !fits) return std::nullopt;
  Name child = *this;
  child.key_.append(1, static_cast<char>(label.size())).append(label);
  return child;
}

std::string Name::Wire() const { return InReverseOrder(key_).value_or("") + '\0'; }

std::string Name::Text() const {
  const LdnsPtr<ldns_rdf> name(NewField(LDNS_RDF_TYPE_DNAME, Wire()));
  return LdnsPtr<char>(ldns_rdf2str(name.get())).get();
}

}  // namespace bramah::dns
