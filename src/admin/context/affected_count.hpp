#pragma once
// Counts the clients and subscriptions that a committed change of access denies or allows again.

#include <span>

#include "admin/context/answer.hpp"
#include "admin/context/effect.hpp"
#include "broker/contract/token_bucket.hpp"

namespace meshmq::admin {

/// Counts run one at a time and take a tenth of the time at most, so that a series of changes is not slowed
/// down, and does not delay the reviews that enforce it.
class CountAllowance {
 public:
  /// True: end() must follow.
  bool try_begin(TimePoint now);
  void end(TimePoint now);

 private:
  const broker::RateLimit milliseconds_{1000, std::chrono::seconds(10)};
  broker::TokenBucket spent_;
  std::optional<TimePoint> began_;
};

/// Reviews Effect::affected() on these nodes, and adds the sums to the warnings unless they are zero.
void count_affected(Context& context, const std::vector<std::string>& nodes,
                    const std::shared_ptr<Effect>& effect, EffectScope::Respond respond);
/// `auth count-here`, the part of one node: docs/wire/call-v1.md.
void count_affected_here(Context& context, std::span<const std::string> names,
                         const std::function<void(Answer)>& done);

}  // namespace meshmq::admin
