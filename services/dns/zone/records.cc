#include "services/dns/zone/records.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>
#include <variant>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "services/dns/zone/ldns_ptr.h"

namespace bramah::dns {
namespace {

constexpr char kRecordForm[] = "write NAME [TTL] TYPE DATA, such as '@ A 192.0.2.1'";
constexpr uint32_t kTtlMax = INT32_MAX;  // [RFC 2181 §8]
constexpr uint32_t kUsualTtlMin = 30;    // smaller numbers are more often names, as of shards
constexpr size_t kRecordLineMax = 16 << 10;

struct ServedType {
  std::string_view name;
  const char* data;  // what follows the type
};
constexpr ServedType kServedTypes[] = {
    {"A", "one IPv4 address, without a port"},
    {"AAAA", "one IPv6 address, without brackets"},
    {"CNAME", "one domain name"},
    {"PTR", "one domain name"},
    {"SRV", "PRIORITY WEIGHT PORT NAME, with numbers from 0 to 65535"},
    {"TXT", "strings in double quotes, of up to 255 bytes each"},
};

// A line, cut into its fields.
struct RecordLine {
  std::string name;
  uint32_t ttl = kDefaultTtl;
  const ServedType* type = nullptr;
  std::string data = {};  // without the comment
};

// A file whose name begins with '+' has the origin of its directory.
std::optional<Name> OriginOf(const Name& zone, std::string_view path) {
  const std::vector<std::string> labels = absl::StrSplit(std::string(path), '/');
  std::optional<Name> origin = zone;
  for (size_t i = 0; i < labels.size() && origin.has_value(); ++i) {
    if (i + 1 < labels.size() || !labels[i].starts_with('+')) origin = origin->Child(labels[i]);
  }
  return origin;
}

const ServedType* FindType(const std::string& word) {
  const auto is_named = [upper = absl::AsciiStrToUpper(word)](const ServedType& type) { return type.name == upper; };
  const auto* const type = std::find_if(std::begin(kServedTypes), std::end(kServedTypes), is_named);
  return type == std::end(kServedTypes) ? nullptr : type;
}

// Removes the first word from `text`.
std::string TakeWord(std::string& text) {
  std::string word = text.substr(0, text.find_first_of(" \t"));
  text.erase(0, text.find_first_not_of(" \t", word.size()));
  return word;
}

// Nothing if a quote is not closed.
std::optional<std::string> WithoutComment(const std::string& line) {
  bool quoted = false;
  size_t end = 0;
  for (; end < line.size() && (quoted || line[end] != ';'); end += line[end] == '\\' ? 2 : 1) quoted ^= line[end] == '"';
  return quoted ? std::nullopt : std::optional(std::string(absl::StripAsciiWhitespace(line.substr(0, end))));
}

// ldns takes unknown types and directives for type 0, and a TTL of "5x" for 5.
std::variant<RecordLine, Problem> CutLine(std::string text) {
  if (text.starts_with('$')) return Problem{"directives such as $TTL and $ORIGIN are not supported", kRecordForm};
  RecordLine line{TakeWord(text)};
  std::string word = TakeWord(text);
  const bool has_class = absl::EqualsIgnoreCase(word, "IN");
  if (has_class) word = TakeWord(text);
  if (line.name == "IN") return Problem{"the name is missing", kRecordForm};
  const bool is_ttl = absl::SimpleAtoi(line.name, &line.ttl) && (has_class || line.ttl >= kUsualTtlMin);
  line.ttl = kDefaultTtl;
  if (is_ttl && FindType(word) != nullptr && FindType(word)->name != "PTR") {
    return Problem{"the line begins with a number, which may be a TTL", "put '@' before a TTL, or a TTL after such a name"};
  }
  if (FindType(line.name) != nullptr && FindType(word) == nullptr && text.empty())
    return Problem{"the name is missing", kRecordForm};
  if (!word.empty() && absl::ascii_isdigit(word.front()) && !text.empty()) {
    if (!absl::SimpleAtoi(word, &line.ttl) || line.ttl > kTtlMax)
      return Problem{"the TTL is not a number of seconds", "write a number such as 60"};
    word = TakeWord(text);
  }
  if (absl::EqualsIgnoreCase(word, "IN")) word = TakeWord(text);
  line.type = FindType(word);
  if (line.type == nullptr) return Problem{"the record type is not A, AAAA, CNAME, PTR, SRV or TXT", kRecordForm};
  line.data = std::move(text);
  return line;
}

// Outside quotes, ldns drops brackets, and serves what was meant as a comment after '#'.
bool IsPlainText(const std::string& data) {
  bool quoted = false;
  for (size_t at = 0; at < data.size(); at += data[at] == '\\' ? 2 : 1) {
    const bool remark = data[at] == '#' && at > 0 && absl::ascii_isspace(data[at - 1]);
    if (!quoted && (remark || data[at] == '(' || data[at] == ')')) return false;
    quoted ^= data[at] == '"';
  }
  return true;
}

// ldns lets numbers wrap around, and takes any bytes in the form of RFC 3597.
bool IsPlainData(const RecordLine& line) {
  std::string rest = line.data;
  for (int left = line.type->name == "SRV" ? 3 : 0; left > 0; --left) {
    uint32_t number = 0;
    if (!absl::SimpleAtoi(TakeWord(rest), &number) || number > UINT16_MAX) return false;
  }
  return !rest.empty() && rest.find("\\#") == rest.npos && (line.type->name != "TXT" || IsPlainText(rest));
}

// ldns takes nearly any bytes for a name, and reads every word that begins with '@' as the origin.
std::optional<Problem> JudgeNames(const RecordLine& line) {
  constexpr char kRemedy[] = "write '@', or dot-separated labels of letters, digits, '-' and '_', without quotes";
  const auto is_name = [](const std::string& word) { return word == "@" || Name::FromText(word).has_value(); };
  if (!is_name(line.name)) return Problem{"the record's name is not a domain name", kRemedy};
  if (line.type->name != "CNAME" && line.type->name != "PTR" && line.type->name != "SRV") return std::nullopt;
  const std::string target = line.data.substr(line.data.find_last_of(" \t") + 1);
  if (target != "." && !is_name(target)) return Problem{"the record's target is not a domain name", kRemedy};
  const bool is_address = target.find_first_not_of("0123456789.") == target.npos && std::ranges::count(target, '.') >= 3;
  if (!is_address) return std::nullopt;
  return Problem{"the record's target is an address", "write a name that has an A record"};
}

bool LacksFinalDot(const Name& zone, const std::string& word) {
  const std::optional<Name> name = word.ends_with('.') ? std::nullopt : Name::FromText(word);
  return name.has_value() && name->IsAtOrBelow(zone) && word.find('.') != word.npos;
}

std::variant<Record, Problem> ParseRecord(const Name& zone, const Name& origin, const RecordLine& line) {
  const std::string type(line.type->name);
  const LdnsPtr<ldns_rdf> base(NewField(LDNS_RDF_TYPE_DNAME, origin.Wire()));
  const std::string text = absl::StrCat(line.name, " ", line.ttl, " IN ", type, " ", line.data);
  ldns_rr* parsed = nullptr;
  if (!IsPlainData(line) || ldns_rr_new_frm_str(&parsed, text.c_str(), line.ttl, base.get(), nullptr) != LDNS_STATUS_OK) {
    return Problem{"invalid " + type + " record", absl::StrCat("write a name, ", type, ", and ", line.type->data)};
  }
  const LdnsPtr<ldns_rr> record(parsed);
  if (ldns_rr_get_type(parsed) != ldns_get_rr_type_by_name(type.c_str()) || ldns_rr_rd_count(parsed) == 0) {
    return Problem{"the line is not a record", kRecordForm};  // the name has quotes or brackets
  }
  const std::optional<Name> owner = Name::FromWire(BytesOf(ldns_rr_owner(parsed)));
  if (!owner.has_value() || !owner->IsAtOrBelow(origin)) {
    return Problem{"the record's name is not a valid name at or below " + origin.Text(),
                   "write '@', or a name without a final dot"};
  }
  if (ldns_dname_is_wildcard(ldns_rr_owner(parsed)) != 0) return Problem{"wildcards are not supported", "list each name"};
  if (LacksFinalDot(zone, line.name) ||
      (type != "TXT" && LacksFinalDot(zone, line.data.substr(line.data.find_last_of(" \t") + 1)))) {
    return Problem{"a name ends with the zone name, but has no final dot", "add the dot, or the file's name is appended"};
  }
  Record result{*owner, static_cast<uint16_t>(ldns_rr_get_type(parsed)), line.ttl, ""};
  for (size_t i = 0; i < ldns_rr_rd_count(parsed); ++i) {
    const ldns_rdf* const field = ldns_rr_rdf(parsed, i);
    if (ldns_rdf_get_type(field) == LDNS_RDF_TYPE_DNAME && !Name::FromWire(BytesOf(field)).has_value()) {
      return Problem{"the record's target is longer than 255 bytes", "shorten it, or end it with a dot"};
    }
    result.data += BytesOf(field);
  }
  if (std::optional<Problem> problem = JudgeNames(line)) return *std::move(problem);
  return result;
}

// Adds the record of one line to `records`, unless the line has none, or a problem.
std::optional<Problem> AddLine(const Name& zone, const Name& origin, const std::string& text, std::vector<Record>& records) {
  const auto is_control = [](char c) { return c != '\t' && absl::ascii_iscntrl(c); };
  if (text.size() > kRecordLineMax) return Problem{"the line is longer than 16 KiB", "put one record on each line"};
  if (std::any_of(text.begin(), text.end(), is_control))
    return Problem{"the line has control characters", "save it as UTF-8, with line feeds"};
  if (absl::StartsWith(absl::StripLeadingAsciiWhitespace(text), "#")) return std::nullopt;
  const std::optional<std::string> bare = WithoutComment(text);
  if (!bare.has_value()) return Problem{"a quote is not closed", "close it on the same line"};
  if (bare->empty()) return std::nullopt;
  if (absl::ascii_isspace(text.front()) && !bare->starts_with('@')) {
    return Problem{"the line is indented", "begin each line with a name; the previous line's name is not inherited"};
  }
  const std::variant<RecordLine, Problem> line = CutLine(*bare);
  if (const auto* const problem = std::get_if<Problem>(&line)) return *problem;
  std::variant<Record, Problem> record = ParseRecord(zone, origin, std::get<RecordLine>(line));
  if (const auto* const problem = std::get_if<Problem>(&record)) return *problem;
  records.push_back(std::get<Record>(std::move(record)));
  return std::nullopt;
}

}  // namespace

RecordFile ParseRecordFile(const Name& zone, std::string_view path, std::string_view contents) {
  const std::optional<Name> origin = OriginOf(zone, path);
  if (!origin.has_value()) {
    const char* const remedy = "use names of up to 63 characters from a-z, 0-9, '-' and '_', and a directory for each dot";
    return {std::nullopt, {}, {{0, {"the path is not a domain name", remedy}}}};
  }
  RecordFile file{origin, {}, {}};
  std::map<Name, bool> is_alias = {{zone, false}};
  size_t number = 0;
  const absl::string_view text = absl::StripPrefix({contents.data(), contents.size()}, "\xef\xbb\xbf");
  for (const absl::string_view padded : absl::StrSplit(text, '\n')) {
    ++number;
    const size_t before = file.records.size();
    if (std::optional<Problem> problem =
            AddLine(zone, *origin, std::string(absl::StripTrailingAsciiWhitespace(padded)), file.records)) {
      file.problems.push_back({number, *std::move(problem)});
    }
    if (file.records.size() == before) continue;
    const Record& record = file.records.back();
    const bool alias = record.type == LDNS_RR_TYPE_CNAME;
    const auto [earlier, first] = is_alias.emplace(record.owner, alias);
    if (first || (!alias && !earlier->second)) continue;
    const char* const remedy = record.owner == zone ? "use A or AAAA records at the zone apex" : "keep only one of them";
    file.problems.push_back({number, {"a CNAME must be the only record of " + record.owner.Text(), remedy}});
  }
  if (!file.problems.empty()) file.records.clear();
  return file;
}

}  // namespace bramah::dns
