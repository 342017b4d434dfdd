#include "rule/catalog/secrets.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "rule/actions/registry.hpp"
#include "rule/catalog/action_types.hpp"

namespace meshmq::rule {

namespace {

std::string folded_name(std::string_view name) {
  std::string folded(name);
  for (char& c : folded) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return folded;
}

std::set<std::string_view> params_with(bool Param::*flag) {
  std::set<std::string_view> names;
  const auto add = [&](const std::vector<Param>& params) {
    for (const Param& param : params) {
      if (param.*flag) names.insert(param.name);
    }
  };
  for (const ResourceType& type : resource_types()) add(type.params);
  for (const KnownAction& action : known_actions()) add(action.type->params);
  return names;
}

/// In linear time, unlike Value::set() for each member.
template <class Show>
Value with_members_shown(const Value& object, Show show) {
  std::vector<Member> members;
  members.reserve(object.size());
  for (const Member& member : object.members()) members.push_back({member.key.view(), show(member)});
  const Value borrowed = Value::borrow_object(members);
  return Value(borrowed);
}

Value headers_without_secrets(const Value& headers, Hide hide) {
  return with_members_shown(headers, [hide](const Member& header) {
    const std::string name = folded_name(header.name());
    const bool secret =
        hide == Hide::all ? name != "content-type" && name != "accept" : name.ends_with("authorization");
    return secret ? Value(hidden_value) : header.value;
  });
}

Value member_without_secrets(std::string_view name, const Value& value, Hide hide) {
  if (value.is_null() || (value.is_text() && value.text().empty())) return value;
  if (name == "headers" && value.is_object()) return headers_without_secrets(value, hide);
  if (is_secret_param(name) || (hide == Hide::all && sensitive_params().contains(name))) return hidden_value;
  if (has_private_key(value.text())) return hidden_value;
  const bool is_code = name == "rawsql" || name == "sql" || name == "description";
  if (!is_code && value.text().find("://") != std::string_view::npos && (hide == Hide::all || name == "url"))
    return url_without_secrets(value.text(), hide);
  // Without a scheme it is refused, but the request is still audited.
  if (hide == Hide::all && name == "url" && value.text().find_first_of("@/?") != std::string_view::npos)
    return hidden_value;
  return without_secrets(value, hide);
}

Result<Value> restore_member(std::string_view name, const Value& given, const Value& stored) {
  if (given.is_object() || given.is_list()) return with_stored_secrets(given, stored);
  if (given.text().find(hidden_value) == std::string_view::npos || given == stored) return given;
  // The API also hides from viewers the hosts that the configuration names.
  const bool as_shown = given.text() == hidden_value ||
                        (name == "url" && given.text().starts_with(hidden_value)) ||
                        given == member_without_secrets(name, stored, Hide::credentials) ||
                        given == member_without_secrets(name, stored, Hide::all);
  if (as_shown && !stored.is_missing()) return stored;
  const bool may_be_hidden = given.text() == hidden_value || name == "url";
  if (!may_be_hidden) return given;
  return fail(Errc::invalid_argument,
              fmt::format("{}: {} stands for a hidden value; send the real one", name, hidden_value));
}

/// The item of `stored` that `item` replaces: the one with its id, or else the one at its position.
const Value& counterpart(const Value& item, std::size_t index, const Value& stored) {
  static const Value none;
  for (const Value& other : stored.items()) {
    if (item["id"].is_text() && other["id"] == item["id"]) return other;
  }
  return index < stored.items().size() ? stored.items()[index] : none;
}

}  // namespace

const std::set<std::string_view>& secret_params() {
  static const std::set<std::string_view> names = params_with(&Param::secret);
  return names;
}

const std::set<std::string_view>& sensitive_params() {
  static const std::set<std::string_view> names = params_with(&Param::sensitive);
  return names;
}

bool has_private_key(std::string_view text) {
  return text.find("PRIVATE KEY-----") != std::string_view::npos;
}

std::string url_without_secrets(std::string_view url, Hide hide) {
  const std::size_t host = url.find("://") + 3;
  std::string shown(url.substr(0, host));
  std::string_view rest = url.substr(host);
  const std::size_t path = std::min(rest.find_first_of("/?#"), rest.size());
  const std::size_t at = rest.rfind('@');
  // Either a path with `@`, or a password with `/` that was not encoded.
  if (at != std::string_view::npos && at > path && hide == Hide::all) return shown.append(hidden_value);
  const std::size_t begin = at < path ? at : 0;
  if (at < path) shown += hidden_value;
  if (hide != Hide::all || path + 1 >= rest.size()) return shown.append(rest.substr(begin));
  return shown.append(rest.substr(begin, path - begin + 1)).append(hidden_value);
}

bool is_secret_param(std::string_view name) {
  // A request that is refused for a misspelt name is still written to the audit log.
  const auto has = [folded = folded_name(name)](const char* part) {
    return folded.find(part) != std::string::npos;
  };
  return secret_params().contains(name) || has("pass") || has("pwd") || has("cookie") || has("secret") ||
         has("token");
}

Value without_secrets(const Value& value, Hide hide) {
  if (hide == Hide::nothing || value.size() == 0) return value;
  if (value.is_object()) {
    return with_members_shown(value, [hide](const Member& member) {
      return member_without_secrets(member.name(), member.value, hide);
    });
  }
  Value shown;
  for (const Value& item : value.items()) shown.push(without_secrets(item, hide));
  return shown;
}

Result<Value> with_stored_secrets(const Value& given, const Value& stored) {
  if (given.size() == 0) return given;
  Value restored;
  for (const Value& item : given.items()) {
    auto value = with_stored_secrets(item, counterpart(item, restored.size(), stored));
    if (!value) return value;
    restored.push(*std::move(value));
  }
  for (const Member& member : given.members()) {
    auto value = restore_member(member.name(), member.value, stored[member.name()]);
    if (!value) return value;
    restored.set(member.name(), *std::move(value));
  }
  return restored;
}

}  // namespace meshmq::rule
