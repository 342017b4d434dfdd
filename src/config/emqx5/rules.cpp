// Rules, connectors, actions, sources and bridges. rule::from_emqx5() knows their form.

#include <algorithm>
#include <utility>

#include "config/emqx5/sections.hpp"
#include "config/rules/rule_settings.hpp"
#include "rule/catalog/emqx5.hpp"

namespace meshmq::config::emqx5 {

namespace {

/// Replaces the paths and `file://` secrets in `copy`, a copy of the value at `place`.
void resolve_files(Translator& t, const Place& place, hocon::Value& copy) {
  const bool is_secret = copy.name == "password" || place.path.ends_with(".parameters.token");
  if (copy.kind == hocon::Kind::text && is_secret) copy.text = t.secret(place);
  if (copy.kind == hocon::Kind::text && place.path.ends_with(".ssl." + copy.name) &&
      copy.name.ends_with("file"))
    copy.text = t.path(place);
  for (const Place& item : place.items()) {
    if (hocon::Value* member = copy.member(item.value->name)) resolve_files(t, item, *member);
  }
}

/// A note may name a member without the `parameters` around it, and then has the line of its object.
Place place_of_note(const Translator& t, const std::string& path) {
  Place place = t.root;
  for (const std::string& key : words_of(replace_all(path, ".", " "))) place = place[key];
  return place;
}

/// Where the object with this id was written.
Place place_of_definition(Translator& t, std::string_view kind, const std::string& id) {
  if (Place rule = t.root["rule_engine.rules"][id]; rule && kind == "rule") return rule;
  for (const char* section : {kind == "resource" ? "connectors" : "actions", "bridges", "sources"}) {
    for (const Place& type : t.root[section].items()) {
      for (const Place& object : type.items()) {
        if (id.ends_with(rule::emqx5::object_id(type.value->name, object.value->name))) return object;
      }
    }
  }
  return t.root["bridges"].or_else(t.root["rule_engine"]);
}

}  // namespace

void translate_rules(Translator& t) {
  const Place engine = t.root["rule_engine"];
  t.copy(engine["ignore_sys_message"], "rule_engine.ignore_sys_message");
  t.ignore(engine, "jq_function_default_timeout=10s jq_implementation_module=jq_nif");
  hocon::Value objects;
  // In the order of their names, as the members of an object are kept.
  for (const std::string& name : words_of("actions bridges connectors rule_engine sources")) {
    const Place section = t.root[name];
    if (!section) continue;
    resolve_files(t, section, objects.items.emplace_back(*section.value));
    t.accept(name == "rule_engine" ? section["rules"] : section);
  }
  if (objects.items.empty()) return;
  const rule::Emqx5Translation result = rule::from_emqx5(hocon::to_json(objects));
  for (const auto& note : result.errors) t.lose(place_of_note(t, note.path), "does not run: " + note.message);
  for (const auto& note : result.warnings) t.warn(place_of_note(t, note.path), note.message);
  t.result().definitions = result.definitions;
  std::string owner;
  Place cause;
  for (auto& [key, value] : settings_of(result.definitions)) {
    const std::size_t dot = key.find('.');
    if (std::string next = key.substr(0, key.find('.', dot + 1)); next != owner) {
      owner = std::move(next);
      cause = place_of_definition(t, key.substr(0, dot), owner.substr(dot + 1));
    }
    t.set(key, std::move(value), cause);
  }
}

}  // namespace meshmq::config::emqx5
