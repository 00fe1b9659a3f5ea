// Name: a domain name in lower case.
#ifndef BRAMAH_SERVICES_DNS_ZONE_NAME_H_
#define BRAMAH_SERVICES_DNS_ZONE_NAME_H_

#include <compare>
#include <optional>
#include <string>
#include <string_view>

namespace bramah::dns {

// The default is the root. In their order, a name is directly followed by all names below it.
class Name {
 public:
  // "Demo.Test" or "demo.test.". Nothing unless it has labels, and Child accepts each in lower case.
  static std::optional<Name> FromText(std::string_view text);
  // Uncompressed, as in a message. Nothing if it is malformed or followed by other bytes.
  static std::optional<Name> FromWire(std::string_view wire);

  // Nothing unless `label` has 1 to 63 of a-z, 0-9, '-' and '_', and the name stays within 255 bytes.
  std::optional<Name> Child(std::string_view label) const;
  bool IsAtOrBelow(const Name& other) const { return key_.starts_with(other.key_); }

  std::string Wire() const;
  // With a final dot, and escaped as in a zone file.
  std::string Text() const;

  friend auto operator<=>(const Name&, const Name&) = default;

 private:
  std::string key_;  // the labels from the root down, each after its length
};

}  // namespace bramah::dns

#endif  // BRAMAH_SERVICES_DNS_ZONE_NAME_H_
