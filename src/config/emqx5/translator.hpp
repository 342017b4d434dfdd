#pragma once
// What the sections of the translation share. It records which values they have read, so that all others can
// be reported.

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "config/emqx5/translate.hpp"

namespace meshmq::config::emqx5 {

/// A place in EMQX's configuration, which may be unset.
struct Place {
  const hocon::Value* value = nullptr;
  std::string path{};    ///< `authentication.1.url`
  std::string origin{};  ///< of the value, or of the nearest one that contains this place

  explicit operator bool() const { return value != nullptr; }
  /// `keys` may have dots.
  Place operator[](std::string_view keys) const;
  /// The members of an object or the elements of a list.
  std::vector<Place> items() const;
  /// This place if it is set, else the other one.
  Place or_else(const Place& other) const { return value != nullptr || !other ? *this : other; }
  bool is(hocon::Kind kind) const { return value != nullptr && value->kind == kind; }
};

/// The backends and authentication chains so far.
struct Chains {
  struct Order {
    std::vector<std::string> backends{};
    Place cause{};
  };
  std::map<std::string, std::string> authenticators{};  ///< as JSON, by the name of their backend
  std::map<std::string, Order> orders{};                ///< by the prefix of their auth_order
};

class Translator {
 public:
  Translator(const Deployment& found, const Host& machine)
      : deployment(found), host(machine), root{.value = &found.tree, .origin = "EMQX 5 default"} {}

  // ---- reading; each marks the place as read

  /// A list is joined with commas. `fallback` stands in for no value and for an empty one.
  std::string text(const Place& place, std::string_view fallback = {});
  bool flag(const Place& place, bool fallback);
  /// The contents of the file if the value is `file://PATH`.
  std::string secret(const Place& place);
  /// The file that the value names; empty if it names none.
  std::string path(const Place& place, std::string_view fallback = {});
  /// Everything at and below the place needs no setting.
  void accept(const Place& place);

  // ---- writing

  /// Two different values for one key are refused.
  void set(const std::string& key, std::string value, const Place& cause);
  /// Writes the value as `key` spells it. `fallback` is EMQX's default, if it is needed.
  void copy(const Place& place, const std::string& key, std::string_view fallback = {});
  /// As copy(), for a limit that EMQX lifts with zero and MeshMQ with `no_limit`.
  void copy_limit(const Place& place, const std::string& key, std::string no_limit);
  /// copy() for each of `names` below `place`, to the same name after `prefix`. `theirs>ours` renames.
  void copy_each(const Place& place, const std::string& prefix, std::string_view names);
  /// As copy(), but of two values the larger one applies.
  void copy_largest(const Place& place, const std::string& key, std::string_view fallback);
  void imply(const std::string& key, std::string value, bool keeps_default_listener = false);
  bool has(const std::string& key) const { return settings_.contains(key); }
  /// How often set() has refused a second value.
  std::size_t conflicts() const { return conflicts_; }
  /// For results that are neither settings nor messages.
  Translated& result() { return result_; }

  // ---- reporting; each marks the place as read

  /// `names` below `place` cannot restrict access and have no effect. `name=value` is not reported while it
  /// has that value, EMQX's default.
  void ignore(const Place& place, std::string_view names);
  /// The same for whatever at or below `place` nobody reads.
  void ignore_rest(const Place& place);
  void warn(const Place& place, std::string_view what);
  /// A warning that the feature at `place` does not run.
  void omit(const Place& place, std::string_view what);
  /// A prominent warning: something that the deployment relied on is missing.
  void lose(const Place& place, std::string_view what);
  void refuse(const Place& place, std::string_view why);
  void leave_to_v4(const Place& place);

  /// Reports what was not read.
  Translated finish();

  const Deployment& deployment;
  const Host& host;
  const Place root;
  Chains chains;
  /// The path of a disabled listener or backend that counts as enabled; see translate_disabled().
  std::string assumed_enabled;
  /// The backends of such items, including those of earlier translations.
  std::vector<std::string> spare_backends;
  /// What copy() was asked for, in order and even if unset: EMQX's path, and the key.
  std::vector<std::pair<std::string, std::string>> copied;

 private:
  void report_unread(const Place& place, bool is_harmless);
  void report_unknown(const Place& place);

  Translated result_;
  std::map<std::string, Setting> settings_;
  std::set<const hocon::Value*> read_;
  std::set<const hocon::Value*> harmless_;
  std::vector<std::string> without_effect_;
  std::size_t conflicts_ = 0;
};

/// The words between blanks.
std::vector<std::string> words_of(std::string_view text);
std::string replace_all(std::string text, std::string_view from, std::string_view to);
/// For keys in which MeshMQ would read `%u` as a placeholder. EMQX 5 has only `${...}`.
inline std::string with_literal_percent(std::string text) {
  return replace_all(std::move(text), "%", "${%}");
}
/// `1883`, `:1883` and `:::1883` as Type::address, on all interfaces unless they name one.
std::string bind_address(const std::string& bind);

}  // namespace meshmq::config::emqx5
