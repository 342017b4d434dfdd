#pragma once
// What a change reports besides its success.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/log.hpp"
#include "broker/access_findings.hpp"

namespace meshmq::admin {

class Context;

/// One for each command or API request. Operations add to it, and the interface that received the request
/// returns it, so no handler can forget to. Thread rule: the control thread.
class Effect {
 public:
  /// Further warnings, as from a large batch, are only counted.
  static constexpr std::size_t warnings_max = 10;

  explicit Effect(Logger log = {}) : log_(log) {}

  /// Reports and logs something that defeats the change, or that its author may not expect.
  void warn(std::string_view text) { add(text, log_); }
  /// The same without logging, for requests that only read and may be polled.
  void note(std::string_view text) { add(text, Logger()); }
  /// Printable, and one line each.
  std::vector<std::string> warnings() const;
  /// Nothing changes, so the warnings are not logged.
  void set_preview() { log_ = {}; }
  /// The sessions whose rights the request has changed.
  broker::ReviewScope& affected() { return affected_; }
  void affects_all() { affected_ = {}; }

 private:
  void add(std::string_view text, const Logger& log);

  Logger log_;
  broker::ReviewScope affected_{.all = false};
  std::vector<std::string> warnings_;
  std::size_t omitted_ = 0;
};

/// While it lives, Context::effect() is that of one request. A nested scope shares the outer one's Effect.
class EffectScope {
 public:
  using Respond = std::function<void(const Effect&)>;

  explicit EffectScope(Context& context);
  EffectScope(const EffectScope&) = delete;
  EffectScope& operator=(const EffectScope&) = delete;
  ~EffectScope();

  /// To be called with the response, after the commit. If the request may write and access has changed
  /// since the scope began, it adds the members that lack the change, and counts the affected clients.
  std::function<void(Respond)> completion(bool may_write) const;

 private:
  Context& context_;
  const bool is_outermost_;
  const std::uint64_t access_writes_;
  const std::uint64_t writes_;
};

}  // namespace meshmq::admin
