#include "rest/server/redaction.hpp"

#include <re2/re2.h>

#include <string>
#include <vector>

#include "base/text.hpp"
#include "config/schema/secrecy.hpp"

namespace meshmq::rest {

namespace {

/// Explanations, alarms and log lines name a backend and end with its query or error:
/// `pgsql, asked 3 s ago: select ...`, `http has failed: ...`.
constexpr const char* backend_lead_in =
    R"((\b(?:jwt|http|pgsql|mysql|redis|ldap|mongo)(?:, \w+ \d+ s ago|(?: has| is)? fail\w*): ))";

class Redactor {
 public:
  /// Only a body with a URL needs the settings.
  Redactor(std::string_view body, const admin::Configuration* configuration) {
    if (configuration == nullptr || body.find("://") == std::string_view::npos) return;
    for (const admin::ConfigEntry& entry : configuration->entries()) {
      for (const std::string& item : split_list(entry.value)) {
        const std::size_t scheme = item.find("://");
        if (scheme != std::string::npos)
          origins_.push_back(item.substr(0, item.find_first_of("/?", scheme + 3)));
      }
    }
  }

  std::string lines(std::string text) const {
    static const RE2 detail(std::string(backend_lead_in) + ".*", RE2::Latin1);
    return without(detail, std::move(text));
  }

  /// Works on the text, so that everything else stays byte for byte.
  std::string json(const std::string& body) const {
    static const RE2 next_string(R"re(([^"]*(?:"(\w+)":)?")((?:[^"\\]|\\.)*)")re", RE2::Latin1);
    std::string result;
    re2::StringPiece rest(body);
    for (std::string before, name, value; RE2::Consume(&rest, next_string, &before, &name, &value);)
      result.append(before).append(member(name, value)).append("\"");
    return result.append(rest.data(), rest.size());
  }

 private:
  /// `value` is still escaped.
  std::string member(std::string_view name, const std::string& value) const {
    static const RE2 detail(std::string(backend_lead_in) + R"((?:[^\\]|\\[^n])*)", RE2::Latin1);
    if (value.empty() || name == "payload") return value;
    if (name == "server" || name == "last_error") return std::string(redacted);
    return value.find(':') == std::string::npos ? value : without(detail, value);
  }

  std::string without(const RE2& detail, std::string text) const {
    RE2::GlobalReplace(&text, detail, "\\1" + std::string(redacted));
    for (const std::string& origin : origins_) {
      for (std::size_t at = 0; (at = text.find(origin, at)) != std::string::npos;)
        text.replace(at, origin.size(), redacted);
    }
    return text;
  }

  std::vector<std::string> origins_;
};

}  // namespace

bool is_hidden_from_viewers(const admin::ConfigEntry& entry, std::string_view value) {
  const bool of_backend = entry.key.starts_with("auth.") && entry.type == "string";
  return !value.empty() && (of_backend || config::is_sensitive(entry.key, value));
}

void redact(http::Response& response, const admin::Configuration* configuration) {
  const Redactor redactor(response.body, configuration);
  const bool is_json = response.content_type.starts_with("application/json");
  response.body = is_json ? redactor.json(response.body) : redactor.lines(std::move(response.body));
}

}  // namespace meshmq::rest
