// The rows of EMQX 5's Mnesia tables. Each reader returns why it skips a row, or nothing.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "admin/context/accounts.hpp"
#include "admin/data/emqx5_export.hpp"
#include "admin/data/mnesia_backup.hpp"
#include "broker/acl/acl_fields.hpp"
#include "mqtt/properties.hpp"
#include "mqtt/utf8.hpp"
#include "sasl/base64.hpp"

namespace meshmq::admin {

namespace {

using erldist::Term;

constexpr const char* malformed_row = "malformed row";
constexpr std::int64_t exported_seconds_max = 253'402'300'799;  // the end of the year 9999

/// MQTT and MeshMQ's tables store lengths in 16 bits.
bool is_short_binary(const Term& term) {
  return term.kind == Term::Kind::binary && term.text.size() <= 0xFFFF;
}

bool is_mqtt_string(const Term& term) {
  return is_short_binary(term) && mqtt::is_valid_utf8(term.text);
}

/// Empty if it is anything else, such as `undefined`.
std::string short_binary(const Term& term) {
  return is_short_binary(term) ? term.text : std::string();
}

bool is_integer_up_to(const Term& term, std::int64_t max) {
  return term.kind == Term::Kind::integer && term.integer >= 0 && term.integer <= max;
}

std::optional<std::int64_t> exported_deadline(const Term& term) {
  if (term.is_atom("infinity") || term.is_atom("undefined")) return 0;
  if (term.kind != Term::Kind::integer) return std::nullopt;
  return std::clamp<std::int64_t>(term.integer, 1, exported_seconds_max);
}

// ---------------------------------------------------------------- users and accounts

std::string read_user_row(const MnesiaRow& row, Emqx5Export& into) {
  const Term& id = row["user_id"];
  if (!id.is_tuple(2) || short_binary(id.items[1]).empty()) return malformed_row;
  const bool is_scram = is_short_binary(row["stored_key"]);
  auto& users = is_scram ? into.scram_users : into.users;
  users.push_back({.chain = id.items[0].text,
                   .name = id.items[1].text,
                   .hash = short_binary(row[is_scram ? "stored_key" : "password_hash"]),
                   .salt = short_binary(row["salt"]),
                   .server_key = short_binary(row["server_key"]),
                   .superuser = row["is_superuser"].is_atom("true")});
  return {};
}

/// `hash` is four bytes of salt and a SHA-256 digest. Early versions have no roles.
std::string add_exported_account(Emqx5Export::Account account, const Term& hash, const Term& role,
                                 std::vector<Emqx5Export::Account>& accounts) {
  if (account.id.empty()) return malformed_row;
  if (hash.text.size() != 4 + 32) return "unknown hash format";
  account.hash = fmt::format("sha256${}${}", sasl::to_base64(hash.text.substr(0, 4)),
                             sasl::to_base64(hash.text.substr(4)));
  const auto known = parse_role(role.is_atom("undefined") ? "administrator" : role.text);
  if (!known) return fmt::format("the role '{}' is not supported", role.text);
  account.role = *known;
  accounts.push_back(std::move(account));
  return {};
}

std::string read_api_key_row(const MnesiaRow& row, Emqx5Export& into) {
  const auto expires = exported_deadline(row["expired_at"]);
  if (!expires) return malformed_row;
  // The description became a map, and a table that was upgraded keeps the attribute's old name.
  const Term& extra = row["extra"].is_atom("undefined") ? row["desc"] : row["extra"];
  return add_exported_account(
      {.id = short_binary(row["api_key"]),
       .description = short_binary(extra.kind == Term::Kind::map ? term_member(extra, "desc") : extra),
       .name = short_binary(row["name"]),
       .enabled = row["enable"].is_atom("true"),
       .expires_s = *expires},
      row["api_secret_hash"], term_member(extra, "role"), into.api_keys);
}

std::string read_administrator_row(const MnesiaRow& row, Emqx5Export& into) {
  if (row["role"].text == "publisher") return "only an API key can be a publisher";
  if (row["username"].is_tuple(2)) return "single sign-on is not supported";
  if (term_member(row["extra"], "mfa_state").kind == Term::Kind::map)
    return "multi-factor authentication is not supported";
  return add_exported_account(
      {.id = short_binary(row["username"]), .description = short_binary(row["description"])}, row["pwdhash"],
      row["role"], into.administrators);
}

// ---------------------------------------------------------------- ACL rules

/// False if there is a condition that is not understood.
bool read_acl_conditions(const Term& conditions, broker::AclFields& fields) {
  for (const Term& pair : conditions.items) {
    if (!pair.is_tuple(2)) return false;
    const Term& value = pair.items[1];
    if (pair.items[0].is_atom("retain") && value.kind == Term::Kind::atom) {
      fields.retain = value.text;
    } else if (!pair.items[0].is_atom("qos")) {
      return false;
    } else if (value.kind != Term::Kind::string) {
      fields.qos.push_back(erldist::print(value));
    } else {
      for (const char level : value.text) fields.qos.push_back(std::to_string(level));
    }
  }
  return conditions.kind == Term::Kind::list;
}

/// `%u` and `%c` are placeholders in MeshMQ, and plain text in EMQX 5.
std::string exported_acl_topic(const Term& term) {
  if (term.is_tuple(2) && term.items[0].is_atom("eq")) return "eq " + short_binary(term.items[1]);
  std::string filter = short_binary(term);
  if (filter.starts_with("eq ")) return filter;
  std::string escaped;
  for (const char& c : filter) escaped += c == '%' ? "${%}" : std::string_view(&c, 1);
  return escaped;
}

Result<broker::AclRule> exported_acl_rule(const Term& term) {
  if (!term.is_tuple(3)) return fail(Errc::malformed, "unknown form of rule");
  const Term& action = term.items[1];
  broker::AclFields fields{.permission = term.items[0].text,
                           .action = action.is_tuple(2) ? action.items[0].text : action.text,
                           .topics = {exported_acl_topic(term.items[2])}};
  if (action.is_tuple(2) && !read_acl_conditions(action.items[1], fields))
    return fail(Errc::malformed, "unknown condition");
  return broker::make_acl_rule(fields);
}

std::string read_acl_row(const MnesiaRow& row, Emqx5Export& into) {
  const Term& who = row["who"];
  Emqx5Export::AclList list;
  if (who.is_tuple(2) && (who.items[0] == Term::of(1) || who.items[0] == Term::of(2)))
    list = {.name = short_binary(who.items[1]), .by_client_id = who.items[0] == Term::of(2)};
  if ((list.name.empty() && who != Term::of(0)) || row["rules"].kind != Term::Kind::list)
    return malformed_row;
  std::size_t number = 0;
  for (const Term& term : row["rules"].items) {
    ++number;
    auto parsed = exported_acl_rule(term);
    if (parsed) {
      list.rules.push_back(*std::move(parsed));
      continue;
    }
    const bool allows = !term.items.empty() && term.items[0].is_atom("allow");
    into.skipped.add("acl_lists", fmt::format("rule {} of {}", number, list.name.empty() ? "all" : list.name),
                     parsed.error().message + (allows ? "" : "; the list denies all topics from here on"));
    if (allows) continue;
    list.rules.push_back(deny_all_topics());
    break;
  }
  into.acl_lists.push_back(std::move(list));
  return {};
}

// ---------------------------------------------------------------- bans

/// Empty if the term is not an address.
std::string exported_address(const Term& term) {
  std::vector<std::int64_t> parts;
  for (const Term& part : term.items) {
    if (!is_integer_up_to(part, 0xFFFF)) return {};
    parts.push_back(part.integer);
  }
  if (parts.size() == 4) return fmt::format("{}", fmt::join(parts, "."));
  return parts.size() == 8 ? fmt::format("{:x}", fmt::join(parts, ":")) : std::string();
}

std::string exported_ban_subject(const std::string& as, const Term& who) {
  if (as == "peerhost") return exported_address(who);
  // A network is its first address, its last address and the prefix length.
  if (as == "peerhost_net" && who.is_tuple(3))
    return fmt::format("{}/{}", exported_address(who.items[0]), erldist::print(who.items[2]));
  // A regular expression is its compiled form and its source.
  return short_binary(who.is_tuple(2) ? who.items[1] : who);
}

std::string read_ban_row(const MnesiaRow& row, Emqx5Export& into) {
  const Term& who = row["who"];
  const auto until = exported_deadline(row["until"]);
  if (!who.is_tuple(2) || !until) return malformed_row;
  into.bans.push_back({.as = who.items[0].text,
                       .who = exported_ban_subject(who.items[0].text, who.items[1]),
                       .by = short_binary(row["by"]),
                       .reason = short_binary(row["reason"]),
                       .at_s = exported_deadline(row["at"]).value_or(0),
                       .until_s = *until});
  return {};
}

// ---------------------------------------------------------------- retained messages

/// Nothing if a subscriber would have to reject them.
std::optional<std::string> exported_properties(const Term& map) {
  using enum mqtt::PropertyId;
  std::string out;
  if (term_member(map, "Payload-Format-Indicator") == Term::of(1))
    mqtt::append_byte_property(out, payload_format_indicator, 1);
  for (const auto& [name, id] :
       {std::pair("Content-Type", content_type), std::pair("Response-Topic", response_topic),
        std::pair("Correlation-Data", correlation_data)}) {
    const Term& value = term_member(map, name);
    if (value.is_atom("undefined")) continue;
    if (id == correlation_data ? !is_short_binary(value) : !is_mqtt_string(value)) return std::nullopt;
    mqtt::append_string_property(out, id, value.text);
  }
  for (const Term& pair : term_member(map, "User-Property").items) {
    if (!pair.is_tuple(2) || !std::ranges::all_of(pair.items, is_mqtt_string)) return std::nullopt;
    mqtt::append_user_property(out, pair.items[0].text, pair.items[1].text);
  }
  return out;
}

std::uint32_t exported_lifetime_s(WallMillis created_at, WallMillis expires_at) {
  if (expires_at == 0) return mqtt::Message::no_expiry;
  return static_cast<std::uint32_t>(
      std::clamp<std::int64_t>((expires_at - created_at + 999) / 1000, 0, mqtt::Message::no_expiry));
}

std::string read_retained_row(const MnesiaRow& row, Emqx5Export& into) {
  enum Position : std::uint8_t { at_qos = 2, at_from = 3, at_headers = 5, at_topic, at_payload, at_time };
  constexpr std::size_t packet_bytes_max = 0x0FFF'FFFF;
  const std::vector<Term>& fields = row["msg"].items;
  const Term& expiry = row["expiry_time"];
  if (fields.size() <= at_time || !is_mqtt_string(fields[at_topic])) return malformed_row;
  // These describe EMQX's own nodes.
  if (fields[at_topic].text.starts_with("$SYS/")) return {};
  const auto payload = erldist::text_of(fields[at_payload]);
  const auto properties = exported_properties(term_member(fields[at_headers], "properties"));
  if (!payload || payload->empty() || !properties ||
      payload->size() + properties->size() > packet_bytes_max || !is_integer_up_to(fields[at_qos], 2) ||
      !is_integer_up_to(expiry, exported_seconds_max * 1000) ||
      !is_integer_up_to(fields[at_time], exported_seconds_max * 1000))
    return malformed_row;
  into.retained.push_back(
      mqtt::Message::make({.topic = fields[at_topic].text,
                           .payload = *payload,
                           .properties = *properties,
                           .publisher = short_binary(fields[at_from]),
                           .qos = static_cast<mqtt::QoS>(fields[at_qos].integer),
                           .retain = true,
                           .expiry_s = exported_lifetime_s(fields[at_time].integer, expiry.integer),
                           .created_at = fields[at_time].integer}));
  return {};
}

std::string skip_psk_row(const MnesiaRow&, Emqx5Export&) {
  return "add this pre-shared key to the psk_file of a TLS listener";
}

struct ExportedTable {
  std::string_view name;
  std::string (*read)(const MnesiaRow&, Emqx5Export&);
};

constexpr ExportedTable exported_tables[] = {
    {"emqx_authn_mnesia", read_user_row},
    {"emqx_authn_scram_mnesia", read_user_row},
    {"emqx_enhanced_authn_scram_mnesia", read_user_row},
    {"emqx_acl", read_acl_row},
    {"emqx_banned", read_ban_row},
    {"emqx_banned_rules", read_ban_row},
    {"emqx_app", read_api_key_row},
    {"emqx_admin", read_administrator_row},
    {"emqx_retainer_message", read_retained_row},
    {"emqx_psk", skip_psk_row},
};

}  // namespace

broker::AclRule deny_all_topics() {
  return {.allow = false, .action = broker::AclAction::pubsub, .topics = {{"#"}, {"$SYS/#"}}};
}

Result<void> read_emqx5_table(const std::string& table, std::string_view bytes, Emqx5Export& into) {
  const auto* known = std::ranges::find(exported_tables, table, &ExportedTable::name);
  std::size_t number = 0;
  return read_mnesia_backup(bytes, [&](const MnesiaRow& row) {
    ++number;
    // The key of an unknown table may be a secret.
    if (known == std::end(exported_tables))
      return into.skipped.add(table, fmt::format("row {}", number), "this table is not supported");
    const Term& key = row.record.items[1];
    if (const std::string why = known->read(row, into); !why.empty())
      into.skipped.add(table, is_short_binary(key) ? key.text : erldist::print(key), why);
  });
}

}  // namespace meshmq::admin
