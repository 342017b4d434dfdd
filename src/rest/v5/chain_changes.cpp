#include "rest/v5/chain_changes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "admin/operations/setting_groups.hpp"
#include "config/emqx5/sections.hpp"
#include "config/schema/chain_order.hpp"
#include "config/schema/numbered_backends.hpp"
#include "config/schema/schema.hpp"
#include "node/access/inline_acl.hpp"
#include "rest/server/redaction.hpp"

namespace meshmq::rest::v5 {

namespace {

json::Value without_identity(json::Value object) {
  for (const char* name : {"id", "enable", "type", "mechanism", "backend"}) object.erase(name);
  return object;
}

json::Value as_configuration(Chain chain, const json::Value& object) {
  const json::Value objects = json::Value::list({object});
  if (chain == Chain::authentication) return json::Value::object({{"authentication", objects}});
  return json::Value::object({{"authorization", json::Value::object({{"sources", objects}})}});
}

bool is_external_backend(std::string_view name) {
  return name != "mnesia" && name != "file";
}

bool is_limit_key(std::string_view key) {
  return key.ends_with("timeout") || key.ends_with(".pool") || key.ends_with(".pool_size");
}

/// Such a key has no bearing on how a backend is queried, or how its results are read.
bool is_connection_key(std::string_view key) {
  const std::string_view option = key.substr(key.find('.', key.find('.') + 1) + 1);
  return is_limit_key(key) || option.starts_with("ssl") || option == "server" || option == "database" ||
         option == "username" || option == "password";
}

}  // namespace

ChainChanges::ChainChanges(admin::Context& context, const ChainObjects& running, Chain chain)
    : running_(running), chain_(chain), keys_(context), order_(running.whole_order(chain)) {
  for (const std::string& name : running.configured_order(chain)) {
    if (name.starts_with('-')) excluded_.insert(name.substr(1));
  }
  former_order_ = order_text();
}

std::string ChainChanges::kind_of(const json::Value& object) const {
  const std::string id = chain_id(chain_, object);
  const std::string type = id.substr(id.find(':') + 1);
  if (type == "built_in_database") return "mnesia";
  return type == (authenticates() ? "jwt" : "file") ? type : config::emqx5::backend_name(type);
}

Result<TranslatedKeys> ChainChanges::keys_of(json::Value object, const std::string& backend) const {
  object.erase("id");
  object.erase("enable");
  const json::Value part = as_configuration(chain_, object);
  const auto own = [&](const KeyValues& all) {
    KeyValues keys;
    for (const auto& [key, value] : all) {
      if (key.starts_with("auth.") || key == "acl_list_max_rules")
        keys[config::key_of_backend(key, backend)] = value;
    }
    // Such a request must not weaken the hashes of new passwords.
    keys.erase("auth.mnesia.password_hash");
    return keys;
  };
  return translate_request(part, config::emqx5::translate_access, keys_.value("auth.mnesia.bootstrap_file"))
      .map([&](const TranslatedKeys& all) {
        return TranslatedKeys{own(all.stated), own(all.implied)};
      });
}

Result<void> ChainChanges::set_file(const json::Value& wanted, const json::Value& current) {
  if (!wanted["rules"].is_text() && !wanted["path"].is_text())
    return fail(Errc::invalid_argument, "rules is missing");
  const bool has_new_rules = wanted["rules"].is_text() && wanted["rules"] != current["rules"];
  if (!has_new_rules && (wanted["path"].is_missing() || wanted["path"] == current["path"])) return {};
  const std::string_view member = has_new_rules ? "rules" : "path";
  const json::Value source = json::Value::object({{"type", "file"}, {member, wanted[member]}});
  auto keys = translate_request(as_configuration(chain_, source), config::emqx5::translate_access,
                                "/opt/emqx/etc/acl.conf");
  if (!keys) return tl::unexpected(keys.error());
  const std::string& translated = keys->stated["acl_file"];
  // With `none`, the source would count as deleted, and the next PUT could not repair it.
  if (has_new_rules && translated == "none") {
    keys_.set("acl_file", node::to_inline_acl("%% No rules.\n"));
    return {};
  }
  if (!has_new_rules || translated == keys_.value("acl_file")) {
    keys_.set("acl_file", translated);
    return {};
  }
  // Unlike the translation, this keeps the comments.
  return admin::acl_file_replacement(wanted["rules"].text()).map([this](const admin::ConfigValues& values) {
    keys_.set("acl_file", values.front().second);
  });
}

Result<std::string> ChainChanges::write_new(const json::Value& wanted, const std::string& former) {
  std::string kind = kind_of(wanted);
  if (kind == "file") return set_file(wanted, {}).map([&] { return kind; });
  const std::vector<std::string> names = config::backends_of_kind(kind);
  const auto name = std::ranges::find_if(names, [&](const std::string& one) {
    return one == "mnesia" || keys_.below("auth." + one + ".").empty();
  });
  if (name == names.end())
    return fail(Errc::limit_exceeded, fmt::format("all {} backends auth.{}* are in use", names.size(), kind));
  const auto keys = keys_of(wanted, *name);
  if (!keys) return tl::unexpected(keys.error());
  for (const auto& [key, value] : keys->stated) {
    if (value == redacted && former.empty())
      return fail(Errc::invalid_argument, key + ": the secret is hidden");
    keys_.set(key, value == redacted
                       ? keys_.value(config::key_of_backend(config::without_backend_number(key), former))
                       : value);
  }
  for (const auto& [key, value] : keys->implied) keys_.imply(key, value);
  // A zone with a chain of its own would otherwise query it last.
  for (const auto& [key, order] : keys_.below("zone.")) {
    if (authenticates() && is_external_backend(*name) && key.ends_with(".auth_order") &&
        !key.starts_with("zone.external.") &&
        std::ranges::count(config::parse_chain_order(order), "-" + *name) == 0)
      keys_.set(key, order + ", -" + *name);
  }
  return *name;
}

Result<void> ChainChanges::create(const json::Value& wanted) {
  if (wanted["mechanism"].text() == "scram")
    return fail(Errc::unsupported, "SCRAM needs no authenticator: use `meshmq_ctl sasl scram`");
  if (running_.value("zone.external." +
                     std::string(authenticates() ? "bypass_auth_plugins" : "enable_acl")) ==
      (authenticates() ? "true" : "off"))
    return fail(Errc::invalid_argument,
                "the default zone skips this chain: see zone.external.bypass_auth_plugins and enable_acl");
  const auto name = write_new(wanted, {});
  if (!name) return tl::unexpected(name.error());
  // As in EMQX.
  (void)move_to(order_, *name, authenticates() ? "rear" : "front");
  return enable_of(wanted).map([&](bool enabled) { set_enabled(*name, enabled); });
}

/// A backend has one pool and one timeout for both chains: the larger of the two that they ask for.
bool ChainChanges::differs(const std::string& backend, const std::string& key,
                           const std::string& wanted) const {
  if (keys_.is_in_effect(key, wanted)) return false;
  const config::Key* row = config::find_key(key);
  if (row == nullptr || !is_limit_key(key) || !running_.serves_both(backend)) return true;
  const auto has = config::parse_value(row->type, running_.value(key), row->range, row->words);
  const auto wants = config::parse_value(row->type, wanted, row->range, row->words);
  return !has || !wants || has->number <= wants->number;
}

bool ChainChanges::is_shared(const std::string& backend) const {
  return running_.serves_both(backend) || running_.serves_other_zone(Chain::authentication, backend) ||
         running_.serves_other_zone(Chain::authorization, backend);
}

bool ChainChanges::survives_translation(const KeyValues& shown) const {
  return std::ranges::all_of(shown, [this](const auto& one) {
    return is_connection_key(one.first) || one.second.find(redacted) != std::string::npos ||
           keys_.is_in_effect(one.first, one.second);
  });
}

Result<std::string> ChainChanges::set_connection(const std::string& backend, KeyValues shown,
                                                 const KeyValues& wanted) {
  for (const auto& [key, value] : wanted) {
    if (value == shown[key]) continue;
    if (!is_connection_key(key)) {
      return fail(
          Errc::invalid_argument,
          fmt::format(
              "auth.{} has settings that an object of EMQX 5 cannot express, so {} cannot be changed here; "
              "use `meshmq_ctl conf apply`, or delete the backend and create it again",
              backend, key));
    }
    keys_.set(key, value);
  }
  return backend;
}

Result<std::string> ChainChanges::rewrite(const std::string& backend, const json::Value& current,
                                          const json::Value& wanted, bool may_differ) {
  if (backend == "file") return set_file(wanted, current).map([&] { return backend; });
  auto keys = keys_of(wanted, backend);
  if (!keys) return tl::unexpected(keys.error());
  const KeyValues shown = keys_of(current, backend).value_or(TranslatedKeys()).stated;
  // What the request leaves out returns to its default.
  for (const auto& [key, value] : shown) {
    if (!keys->implied.contains(key)) keys->stated.try_emplace(key);
  }
  if (std::ranges::none_of(keys->stated,
                           [&](const auto& one) { return differs(backend, one.first, one.second); }))
    return backend;
  if (!may_differ && is_external_backend(backend))
    return fail(Errc::already_exists, chain_id(chain_, current) + " exists with other settings; use PUT");
  if (is_external_backend(backend) && !survives_translation(shown))
    return set_connection(backend, shown, keys->stated);
  // A script adds it after its other authenticators, not knowing that it is there already.
  if (!may_differ && authenticates() && keys_.value("auth.mnesia.require_password").empty())
    (void)move_to(order_, backend, "rear");
  const bool fits = std::ranges::all_of(
      keys->stated, [&](const auto& one) { return keys_.can_set(one.first, one.second); });
  if (!is_external_backend(backend) || (fits && !is_shared(backend))) {
    for (const auto& [key, value] : keys->stated) keys_.set(key, value);
    return backend;
  }
  // A successor would end the logins that this backend has accepted, which a timeout or pool size must not.
  KeyValues changed = keys->stated;
  std::erase_if(changed, [&](const auto& one) { return !differs(backend, one.first, one.second); });
  if (authenticates() && std::ranges::all_of(changed, is_limit_key, &KeyValues::value_type::first)) {
    for (const auto& [key, value] : changed) keys_.set(key, value);
    return backend;
  }
  // Its other users, or the file that defines it, keep it as it is.
  auto successor = write_new(wanted, backend);
  if (!successor) return successor;
  (void)move_to(order_, *successor, "before:" + backend);
  erase(backend);
  return successor;
}

Result<void> ChainChanges::replace(const std::string& backend, const json::Value& current,
                                   const json::Value& wanted, bool may_differ) {
  // MeshMQ's own keys can say more than the object, and would not survive a translation.
  const json::Value settings = without_identity(wanted);
  const bool only_switches = settings.size() == 0 || settings == without_identity(current);
  const auto name = only_switches
                        ? Result<std::string>(backend)
                        : rewrite(backend, current, wanted, may_differ || !current["enable"].boolean());
  if (!name) return tl::unexpected(name.error());
  return enable_of(wanted).map([&](bool enabled) { set_enabled(*name, enabled); });
}

void ChainChanges::set_enabled(const std::string& backend, bool enabled) {
  if (backend == "file") return keys_.set("enable_acl_file", enabled ? "" : "off");
  if (running_.is_disabled_in_emqx5(backend)) {
    if (!enabled) return;
    keys_.set(fmt::format("auth.{}.enable", backend), "true");
  }
  excluded_.erase(backend);
  if (!enabled) excluded_.insert(backend);
  if (!authenticates()) return;
  // This tells a disabled built-in authenticator from a deleted one.
  if (!enabled && backend == "mnesia") keys_.set("auth.mnesia.require_password", "on");
  const std::string anonymous = keys_.of_default_zone("allow_anonymous");
  if (enabled && keys_.value(anonymous) != "false_quick_deny") keys_.set(anonymous, "false");
}

void ChainChanges::erase(const std::string& backend) {
  if (backend == "file") return keys_.set("acl_file", "none");
  if (backend == "mnesia" && authenticates() && !running_.serves_other_zone(chain_, backend))
    keys_.set("auth.mnesia.require_password", "");
  if (backend == "mnesia" || is_shared(backend)) {
    excluded_.insert(backend);
    return;
  }
  keys_.erase_group("auth." + backend);
}

void ChainChanges::reorder(const std::vector<std::string>& backends) {
  std::vector<std::string> members = backends;
  std::erase_if(members, [this](const std::string& name) { return running_.is_disabled_in_emqx5(name); });
  auto next = members.begin();
  for (std::string& name : order_) {
    if (std::ranges::count(backends, name) > 0) name = *next++;
  }
}

std::string ChainChanges::order_text() const {
  std::set<std::string> excluded = excluded_;
  std::vector<std::string> words;
  for (const std::string& name : order_) words.push_back(excluded.erase(name) > 0 ? "-" + name : name);
  for (const std::string& name : excluded) words.push_back("-" + name);
  return fmt::to_string(fmt::join(words, ", "));
}

const KeyChanges& ChainChanges::finish() {
  if (order_text() == former_order_) return keys_;
  keys_.set(keys_.of_default_zone(authenticates() ? "auth_order" : "acl_order"), order_text());
  if (!authenticates() && order_.back() != "file") keys_.set("acl_order_strict", "on");
  return keys_;
}

}  // namespace meshmq::rest::v5
