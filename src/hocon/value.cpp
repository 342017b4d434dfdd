#include "hocon/value.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "base/json.hpp"

namespace meshmq::hocon {

namespace {

template <class Members>
auto place_of(Members& members, std::string_view key) {
  return std::partition_point(members.begin(), members.end(),
                              [key](const Value& one) { return one.name.compare(key) < 0; });
}

Result<void> merge_members(Value& object, std::vector<Value> members) {
  for (Value& member : members) {
    const auto place = place_of(object.items, member.name);
    if (place != object.items.end() && place->name == member.name) {
      if (auto merged = merge(*place, std::move(member)); !merged) return merged;
    } else if (object.items.size() == members_max) {
      return fail(Errc::limit_exceeded,
                  fmt::format("{}: an object has more than {} keys", member.origin, members_max));
    } else {
      object.items.insert(place, std::move(member));
    }
  }
  return {};
}

Result<void> merge_elements(Value& list, std::vector<Value> changes) {
  std::sort(changes.begin(), changes.end(),
            [](const Value& a, const Value& b) { return position_of(a.name) < position_of(b.name); });
  for (Value& change : changes) {
    const std::size_t position = position_of(change.name);
    if (position > list.items.size() + 1) {
      return fail(Errc::malformed, fmt::format("{}: cannot set element {} of a list that has {}",
                                               change.origin, position, list.items.size()));
    }
    if (position > list.items.size()) list.items.push_back({.kind = Kind::null});
    if (auto merged = merge(list.items[position - 1], std::move(change)); !merged) return merged;
  }
  return {};
}

}  // namespace

const Value* Value::member(std::string_view key) const {
  if (kind != Kind::object) return nullptr;
  const auto place = place_of(items, key);
  return place != items.end() && place->name == key ? &*place : nullptr;
}

Value* Value::member(std::string_view key) {
  if (kind != Kind::object) return nullptr;
  const auto place = place_of(items, key);
  return place != items.end() && place->name == key ? &*place : nullptr;
}

const Value* Value::find(std::string_view path) const {
  const std::size_t dot = path.find('.');
  const Value* first = member(path.substr(0, dot));
  return first == nullptr || dot == std::string_view::npos ? first : first->find(path.substr(dot + 1));
}

Value nested(const std::vector<std::string>& keys, Value value) {
  for (std::size_t i = keys.size(); i-- > 0;) {
    Value outer{.origin = value.origin};
    value.name = keys[i];
    outer.items.push_back(std::move(value));
    value = std::move(outer);
  }
  return value;
}

std::size_t position_of(std::string_view key) {
  std::uint32_t position = 0;
  const auto [end, error] = std::from_chars(key.data(), key.data() + key.size(), position);
  return error == std::errc() && end == key.data() + key.size() ? position : 0;
}

Result<void> merge(Value& value, Value later) {
  const auto is_position = [](const Value& one) { return position_of(one.name) != 0; };
  if (later.kind == Kind::object && value.kind == Kind::object)
    return merge_members(value, std::move(later.items));
  if (later.kind == Kind::object && value.kind == Kind::list && std::ranges::all_of(later.items, is_position))
    return merge_elements(value, std::move(later.items));
  if (value.kind == Kind::overlay) {
    value.items.push_back(std::move(later));
  } else if (later.is_pending() || (value.is_pending() && later.kind == Kind::object)) {
    // Whether they are merged is not known before the references are resolved.
    Value both{.kind = Kind::overlay, .origin = later.origin, .name = value.name};
    both.items.push_back(std::move(value));
    both.items.push_back(std::move(later));
    value = std::move(both);
  } else {
    later.name = value.name;
    value = std::move(later);
  }
  return {};
}

std::string to_json(const Value& value) {
  if (value.kind == Kind::text) return Json(value.text).text();
  if (value.is_scalar()) return value.text;
  const bool is_object = value.kind == Kind::object;
  if (!is_object && value.kind != Kind::list) return "null";
  std::string text(1, is_object ? '{' : '[');
  for (const Value& item : value.items) {
    if (text.size() > 1) text += ',';
    if (is_object) text.append(Json(item.name).text()).append(":");
    text += to_json(item);
  }
  text += is_object ? '}' : ']';
  return text;
}

}  // namespace meshmq::hocon
