#pragma once
// One row of an exported document, of ours or of EMQ X 4, read member by member.

#include <boost/json/value.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace meshmq::admin {

class ImportRow {
 public:
  explicit ImportRow(const boost::json::value& value) : object_(value.if_object()) {}
  explicit ImportRow(const boost::json::object& object) : object_(&object) {}

  /// Also one that Erlang wrote as a list of its characters. Empty if it is missing or no text.
  std::string text(std::string_view name) const;
  /// An integer, a decimal (rounded up), or either in quotes.
  std::optional<std::int64_t> number(std::string_view name) const;
  std::int64_t integer(std::string_view name) const { return number(name).value_or(0); }
  /// Seconds since 1970; 0: never. Nothing if it is unreadable, which must not count as never.
  std::optional<std::int64_t> expiry(std::string_view name) const;
  /// `true`, or the word.
  bool boolean(std::string_view name) const;
  bool has(std::string_view name) const { return find(name) != nullptr; }
  const boost::json::value* find(std::string_view name) const {
    return object_ == nullptr ? nullptr : object_->if_contains(name);
  }
  /// `password_hash` of ours, or `password` of EMQ X in our words. Empty: neither.
  std::string password_hash() const;

 private:
  const boost::json::object* object_;
};

}  // namespace meshmq::admin
