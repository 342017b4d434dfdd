// LDAP: the search for a user's entry, with the name escaped in base and filter.

#include <fmt/format.h>
#include <strings.h>

#include <set>

#include "access/database_backend.hpp"
#include "access/database_rows.hpp"
#include "access/exact_names.hpp"

namespace meshmq::access {

namespace {

constexpr std::string_view user_variable = "${user}";

std::string with_variable(std::string text, std::string_view name, std::string_view value) {
  for (auto at = text.find(name); at != std::string::npos; at = text.find(name, at + value.size()))
    text.replace(at, name.size(), value);
  return text;
}

/// Both a DN [RFC 4514 2.4] and a filter [RFC 4515 3] take any byte as `\XX`.
std::string ldap_escaped(std::string_view value) {
  constexpr std::string_view special = "\"#()*+,;<=>\\";
  std::string text;
  for (const char c : value) {
    const auto byte = static_cast<unsigned char>(c);
    const bool plain = byte > ' ' && byte < 0x7f && special.find(c) == std::string_view::npos;
    text += plain ? std::string(1, c) : fmt::format("\\{:02x}", byte);
  }
  return text;
}

/// The key's value with all variables but ${user}.
std::string ldap_template(const BackendSettings& settings, const std::string& key) {
  std::string text = with_variable(settings.text(key), "${device_dn}", settings.text("device_dn"));
  for (const std::string_view username : {"${username}", "%u"})
    text = with_variable(text, username, user_variable);
  return with_variable(text, "${username_attr}", settings.text("username.attributetype"));
}

/// `filters.<n>.op` joins all that stands before it to the next one.
Result<std::string> ldap_filter(const BackendSettings& settings) {
  std::set<std::pair<std::size_t, std::string>> numbers;  // 10 comes after 9
  for (const auto& [name, value] : settings.below("filters"))
    numbers.emplace(name.find('.'), name.substr(0, name.find('.')));
  if (numbers.empty())
    return fmt::format("(objectClass={})", ldap_escaped(settings.text("match_objectclass")));
  std::string filter;
  std::string joint;
  for (const auto& [digits, number] : numbers) {
    const std::string key = "filters." + number;
    for (const std::string& needed : {key + ".key", key + ".value", joint}) {
      if (!needed.empty() && !settings.has(needed)) return settings.wrong(needed, "needed");
    }
    const std::string test = fmt::format("({}={})", ldap_template(settings, key + ".key"),
                                         ldap_escaped(ldap_template(settings, key + ".value")));
    filter = joint.empty() ? test
                           : fmt::format("({}{}{})", settings.text(joint) == "and" ? '&' : '|', filter, test);
    joint = key + ".op";
  }
  return filter;
}

struct LdapSearch {
  std::string base;
  std::string filter;
  std::vector<std::string> names{};  ///< attributes of which one must hold the exact user name

  std::string text() const { return with_variable(filter + " below " + base, user_variable, "%u"); }

  Result<db::Rows> find(db::Connection& connection, const node::AuthQuestion& question,
                        std::vector<std::string> attributes) const {
    const std::string user = ldap_escaped(question.username);
    return connection.run({.text = with_variable(base, user_variable, user),
                           .arguments = {with_variable(filter, user_variable, user)},
                           .fields = std::move(attributes)});
  }
};

/// Without `password_attribute` the directory checks the password.
Result<node::AuthAnswer> ldap_user_answer(const LdapSearch& search, const std::string& password_attribute,
                                          db::Connection& connection, const node::AuthQuestion& question) {
  using Code = mqtt::ReasonCode;
  std::vector<std::string> attributes{"isEnabled"};
  if (!password_attribute.empty()) attributes.push_back(password_attribute);
  attributes.insert(attributes.end(), search.names.begin(), search.names.end());
  const auto entries = search.find(connection, question, std::move(attributes));
  if (!entries) return db::error_of(entries);
  if (entries->empty()) return node::AuthAnswer::unknown();
  if (entries->size() > 1) return node::AuthAnswer::deny(Code::not_authorized, "more than one entry matches");
  const db::Row& entry = entries->front();
  if (lacks_name(std::span(entry).last(search.names.size()), question.username))
    return inexact_name_answer("ldap");
  if (const db::Cell& enabled = entry[1]; !enabled.empty() && ::strcasecmp(enabled[0].c_str(), "true") != 0)
    return node::AuthAnswer::deny(Code::not_authorized, "the user's entry is not enabled");
  if (!password_attribute.empty()) return directory_password_answer(entry[2]);
  const auto accepted = connection.accepts(entry[0][0], question.password.value_or(""));
  if (!accepted) return db::error_of(accepted);
  return *accepted ? node::AuthAnswer::allow()
                   : node::AuthAnswer::deny(Code::bad_user_name_or_password,
                                            "the LDAP server rejected the password");
}

Result<node::AuthAnswer> ldap_rules_answer(const LdapSearch& search, db::Connection& connection,
                                           const node::AuthQuestion& question) {
  const auto entries =
      search.find(connection, question, {"mqttPublishTopic", "mqttSubscriptionTopic", "mqttPubSubTopic"});
  if (!entries) return db::error_of(entries);
  if (entries->size() > 1) return node::AuthAnswer::unusable("more than one entry matches");
  return entries->empty() ? node::AuthAnswer::unknown() : directory_rules_answer(entries->front());
}

}  // namespace

Result<std::unique_ptr<node::AuthBackend>> make_ldap_backend(const BackendContext& context) {
  using About = node::AuthQuestion::About;
  const BackendSettings& settings = context.settings;
  if (!settings.named()) return nullptr;
  auto options = read_database_options(settings, "ldap", static_cast<std::uint16_t>(settings.number("port")));
  if (!options) return db::error_of(options);
  options->username = settings.text("bind_dn");
  options->password = settings.text("bind_password");
  const auto filter = ldap_filter(settings);
  if (!filter) return db::error_of(filter);
  LdapSearch search{ldap_template(settings, "custom_base_dn"), *filter};
  if ((search.base + search.filter).find(user_variable) == std::string::npos)
    return settings.wrong("custom_base_dn", "must contain ${user}, unless a filter does");
  if (settings.flag("exact_names")) search.names = name_attributes(search.filter + search.base);
  const bool binds = settings.flag("bind_as_user");
  const std::string attribute = binds ? "" : settings.text("password.attributetype");
  Lookups lookups;
  lookups[About::connect] = {
      {search.text(), binds ? "uP" : "u"}, "u", std::bind_front(ldap_user_answer, search, attribute)};
  lookups[About::rules] = {{search.text(), "u"}, "u", std::bind_front(ldap_rules_answer, search)};
  return make_database_backend(context, std::move(*options), std::move(lookups));
}

}  // namespace meshmq::access
