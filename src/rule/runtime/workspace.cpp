#include "rule/runtime/workspace.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

namespace meshmq::rule {

void Workspace::reset() {
  arena_.reset();
  kept_.clear();
  kept_bytes_ = 0;
  decoded_count_ = 0;
  steps_ = 0;
  error_.reset();
}

Value Workspace::stop(std::string message) {
  if (!failed()) error_ = Error{Errc::invalid_argument, std::move(message)};
  return {};
}

Value Workspace::stop_at_limit(std::string_view what, std::size_t limit, std::string_view unit) {
  if (!failed())
    error_ = Error{Errc::limit_exceeded, fmt::format("{} exceeds the limit of {} {}", what, limit, unit)};
  return {};
}

void Workspace::stop_at_step_limit() {
  stop_at_limit("the evaluation", limits::steps, "steps");
}

bool Workspace::has_room(std::size_t bytes) {
  if (bytes > limits::memory_bytes || arena_.used() + kept_bytes_ + bytes > limits::memory_bytes) {
    stop_at_limit("the evaluation", limits::memory_bytes >> 20, "MiB of memory");
  }
  return !failed();
}

bool Workspace::weigh(const Value& value, std::size_t& bytes, std::size_t depth) {
  const std::size_t length = value.text().size() + value.number_text().size();
  bytes += length + 4;
  if (bytes > limits::result_bytes) stop_at_limit("the result", limits::result_bytes >> 20, "MiB");
  if (depth > limits::value_depth) stop_at_limit("a value", limits::value_depth, "levels of nesting");
  if (!spend(1 + length / limits::step_bytes)) return false;
  for (const Value& item : value.items()) {
    if (!weigh(item, bytes, depth + 1)) return false;
  }
  for (const Member& entry : value.members()) {
    bytes += entry.name().size() + 4;
    steps_ += entry.name().size() / limits::step_bytes;
    if (!weigh(entry.value, bytes, depth + 1)) return false;
  }
  return true;
}

Value Workspace::text(std::string_view bytes) {
  return has_room(bytes.size()) ? Value::borrow(arena_.copy(bytes)) : Value();
}

Value Workspace::list(std::span<const Value> items) {
  if (!has_room(items.size_bytes())) return {};
  Value* room = arena_.allocate<Value>(items.size());
  for (std::size_t i = 0; i < items.size(); ++i) std::construct_at(room + i, items[i].view());
  return Value::borrow_list({room, items.size()});
}

Value Workspace::object(std::span<const Member> members) {
  if (!has_room(members.size_bytes())) return {};
  Member* room = arena_.allocate<Member>(members.size());
  for (std::size_t i = 0; i < members.size(); ++i)
    new (room + i) Member{members[i].key.view(), members[i].value.view()};
  return Value::borrow_object({room, members.size()});
}

Value Workspace::keep(Value value) {
  if (!value.owns_memory()) return value;
  if (value.is_text()) return text(value.text());
  std::size_t bytes = 0;
  const std::size_t steps_before = steps_;
  if (!weigh(value, bytes)) return {};
  kept_bytes_ += bytes + (steps_ - steps_before) * sizeof(Value);
  return has_room(0) ? kept_.emplace_back(std::move(value)).view() : Value();
}

Value Workspace::decode(std::string_view json, std::string_view what) {
  for (std::size_t i = 0; i < std::min(decoded_count_, decoded_.size()); ++i) {
    const Decoded& known = decoded_[i];
    if (known.json.data() == json.data() && known.json.size() == json.size()) return known.value.view();
  }
  if (!spend(json.size() / limits::step_bytes)) return {};
  Value value;
  const bool valid = reader_.read(json, value, limits::memory_bytes / sizeof(Member));
  if (!spend(reader_.elements()) || !has_room(valid ? 0 : reader_.elements() * sizeof(Member))) return {};
  if (!valid) return what.empty() ? Value() : stop(fmt::format("{}: {}", what, reader_.error()));
  // The first text is usually the payload, and keeps its place.
  const std::size_t place = decoded_count_ == 0 ? 0 : 1 + (decoded_count_ - 1) % (decoded_.size() - 1);
  decoded_[place] = {json, value.view()};
  ++decoded_count_;
  return value;
}

Value Workspace::open(const Value& value) {
  Value opened = value.view();
  while (opened.is_text()) opened = decode(opened.text());
  return opened;
}

Value Workspace::member(const Value& container, std::string_view name) {
  const Value opened = open(container);
  if (!spend(opened.size() * (1 + name.size() / limits::step_bytes) / 16)) return {};
  const Value* found = opened.find(name);
  return found != nullptr ? found->view() : Value();
}

Value Workspace::with_member(const Value& container, std::string_view name, const Value& value) {
  const auto members = open(container).members();
  if (!spend(members.size() * (1 + name.size() / limits::step_bytes) / 4) || !has_room(members.size_bytes()))
    return {};
  Member* room = arena_.allocate<Member>(members.size() + 1);
  std::size_t count = members.size();
  bool replaced = false;
  for (std::size_t i = 0; i < count; ++i) {
    const bool same = members[i].name() == name;
    new (room + i) Member{members[i].key.view(), same ? value.view() : members[i].value.view()};
    replaced = replaced || same;
  }
  if (!replaced) new (room + count++) Member{Value::borrow(name), value.view()};
  return Value::borrow_object({room, count});
}

}  // namespace meshmq::rule
