#pragma once
// Topic rewrite: rules that replace clients' topics and filters (EMQ X's module.rewrite.*).

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "topic/placeholders.hpp"

namespace meshmq::topic {

/// One rule, immutable. Worked example, `x/# ^x/y/(.+)$ z/y/$1`: of topics that `x/#` matches, those that fit
/// the expression become `z/y/` and what stood for `(.+)`; `x/y/1` becomes `z/y/1`. In the target `%c` and
/// `%u` stand for the client id and the user name. The expression is one of RE2 (Perl's without back
/// references and look-around): whatever clients send, a match takes linear time.
class RewriteRule {
 public:
  /// Parses the three blank-separated parts of a rule. The error names the invalid part.
  static Result<RewriteRule> parse(std::string_view text);

  RewriteRule(RewriteRule&&) noexcept;
  RewriteRule& operator=(RewriteRule&&) noexcept;
  ~RewriteRule();

  /// Whether the rule's filter matches this topic or filter.
  bool speaks_of(std::string_view topic) const;
  /// Returns false if the expression does not match, or the result is neither a topic nor a filter.
  bool rewrite(std::string_view topic, const ClientNames& names, std::string& result) const;

 private:
  class Expression;
  RewriteRule(std::string filter, std::unique_ptr<const Expression> expression, std::string target);

  std::string filter_;
  std::unique_ptr<const Expression> expression_;
  std::string target_;
};

/// The list of rewrite rules. As in EMQ X 4.3, only the last rule whose filter matches is tried. Immutable,
/// shared by all workers.
class Rewrites {
 public:
  explicit Rewrites(std::vector<RewriteRule> rules) : rules_(std::move(rules)) {}

  /// The new topic, in `storage`, or `topic` itself. A name stays a name: it does not become a filter.
  std::string_view apply(std::string_view topic, const ClientNames& names, std::string& storage) const;

 private:
  std::vector<RewriteRule> rules_;
};
using RewritesPtr = std::shared_ptr<const Rewrites>;

/// Like Rewrites::apply(), but `rules` may be null.
inline std::string_view rewritten(const RewritesPtr& rules, std::string_view topic, const ClientNames& names,
                                  std::string& storage) {
  return rules ? rules->apply(topic, names, storage) : topic;
}

}  // namespace meshmq::topic
