// Arrays and objects.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <vector>

#include "rule/functions/library.hpp"
#include "rule/runtime/operators.hpp"

namespace meshmq::rule::functions {
namespace {

/// 1 is the first.
Value item_at(const Call& c, const Value& list, std::int64_t number) {
  if (number >= 1 && static_cast<std::size_t>(number) <= list.size())
    return list.items()[static_cast<std::size_t>(number - 1)].view();
  return c.stop(fmt::format("there is no item {} in an array of {}", number, list.size()));
}

Value sublist(const Call& c, std::int64_t start, std::int64_t length) {
  if (start < 1 || length < 0) return c.stop("the start must be at least 1, and the length at least 0");
  const auto all = c.args.back().items();
  const auto rest = all.subspan(std::min(static_cast<std::size_t>(start - 1), all.size()));
  return Value::borrow_list(rest.first(std::min(static_cast<std::size_t>(length), rest.size())));
}

Value contains(const Call& c) {
  const auto items = c.args[1].items();
  return c.work.spend(items.size()) && std::any_of(items.begin(), items.end(), [&](const Value& item) {
           return identical(c.args[0], item, c.work);
         });
}

Value or_default(const Call& c, const Value& found) {
  return found.is_missing() && c.has(2) ? c.args[2].view() : found.view();
}

Value map_get(const Call& c) {
  Value at = c.args[1].view();
  std::string_view path = c.text(0);
  for (std::size_t dot = path.find('.'); dot != std::string_view::npos && !at.is_missing();
       dot = path.find('.')) {
    at = c.work.member(at, path.substr(0, dot));
    path.remove_prefix(dot + 1);
  }
  return or_default(c, c.work.member(at, path));
}

Value put_at_path(const Call& c, const Value& container, std::string_view path, std::size_t depth) {
  if (depth > limits::depth) return c.work.stop_at_limit("the path", limits::depth, "levels");
  const std::size_t dot = path.find('.');
  const std::string_view name = path.substr(0, dot);
  if (dot == std::string_view::npos) return c.work.with_member(container, name, c.args[1]);
  return c.work.with_member(container, name,
                            put_at_path(c, c.work.member(container, name), path.substr(dot + 1), depth + 1));
}

/// What `add(items, member)` makes of each member, in the order of the names as in Erlang.
template <class Add>
Value from_members(const Call& c, const Value& object, Add&& add) {
  if (!c.work.spend(object.size() * 4)) return {};
  std::vector<const Member*> members;
  for (const Member& member : object.members()) members.push_back(&member);
  std::sort(members.begin(), members.end(), [](auto* a, auto* b) { return a->name() < b->name(); });
  std::vector<Value> items;
  for (const Member* member : members) add(items, *member);
  return c.work.list(items);
}

Value map_to_entries(const Call& c) {
  return from_members(c, c.args[0], [&c](std::vector<Value>& items, const Member& m) {
    items.push_back(c.work.object(std::array{Member{Value::borrow("key"), m.key.view()},
                                             Member{Value::borrow("value"), m.value.view()}}));
  });
}

/// Names and values in turn. What Redis cannot store in a field is left out.
Value redis_hset_args(const Call& c) {
  return from_members(c, c.work.open(c.args[0]), [&c](std::vector<Value>& items, const Member& m) {
    if (!m.value.is_text() && !m.value.is_number() && !m.value.is_bool()) return;
    items.push_back(m.key.view());
    items.push_back(c.work.text(text_of(c, m.value)));
  });
}

constexpr Function collection_table[] = {
    {"nth", "ia", [](const Call& c) { return item_at(c, c.args[1], c.integer(0)); }},
    {"first", "a", [](const Call& c) { return item_at(c, c.args[0], 1); }},
    {"last", "a",
     [](const Call& c) {
       return item_at(c, c.args[0], std::max<std::int64_t>(std::ssize(c.args[0].items()), 1));
     }},
    {"length", "a", [](const Call& c) { return Value(c.args[0].size()); }},
    {"sublist", "ia", [](const Call& c) { return sublist(c, 1, c.integer(0)); }},
    {"sublist", "iia", [](const Call& c) { return sublist(c, c.integer(0), c.integer(1)); }},
    {"contains", "xa", contains},
    {"map_new", "", [](const Call&) { return Value::object(); }},
    {"map_get", "sx|x", map_get},
    {"map_put", "sxx", [](const Call& c) { return put_at_path(c, c.args[2], c.text(0), 1); }},
    {"mget", "sm|x", [](const Call& c) { return or_default(c, c.work.member(c.args[1], c.text(0))); }},
    {"mput", "sxm", [](const Call& c) { return c.work.with_member(c.args[2], c.text(0), c.args[1]); }},
    {"map_size", "m", [](const Call& c) { return Value(c.args[0].size()); }},
    {"map_keys", "m",
     [](const Call& c) {
       return from_members(c, c.args[0], [](auto& items, const Member& m) { items.push_back(m.key.view()); });
     }},
    {"map_values", "m",
     [](const Call& c) {
       return from_members(c, c.args[0],
                           [](auto& items, const Member& m) { items.push_back(m.value.view()); });
     }},
    {"map_to_entries", "m", map_to_entries},
    {"map_to_redis_hset_args", "x", redis_hset_args},
};

}  // namespace

Table collection_functions() {
  return collection_table;
}

}  // namespace meshmq::rule::functions
