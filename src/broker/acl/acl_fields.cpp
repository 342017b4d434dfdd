#include "broker/acl/acl_fields.hpp"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "base/text.hpp"
#include "topic/filter.hpp"

namespace meshmq::broker {

namespace {

std::optional<AclAction> action_named(std::string_view word) {
  if (word == "pub" || word == "publish") return AclAction::publish;
  if (word == "sub" || word == "subscribe") return AclAction::subscribe;
  if (word == "all") return AclAction::pubsub;
  return std::nullopt;
}

std::optional<std::uint8_t> qos_levels(const std::vector<std::string>& lists) {
  std::uint8_t levels = 0;
  for (std::string list : lists) {
    std::erase_if(list, [](char c) { return c == '{' || c == '}' || c == '[' || c == ']'; });
    for (const std::string& level : split_list(list)) {
      if (level != "0" && level != "1" && level != "2") return std::nullopt;
      levels |= qos_bit(static_cast<mqtt::QoS>(level.front() - '0'));
    }
  }
  if (levels != 0) return levels;
  return std::ranges::all_of(lists, &std::string::empty) ? std::optional(every_qos) : std::nullopt;
}

}  // namespace

Result<AclRule> make_acl_rule(const AclFields& fields) {
  const auto wrong = [](std::string text) { return fail(Errc::malformed, std::move(text)); };
  if (fields.permission != "allow" && fields.permission != "deny")
    return wrong("permission must be allow or deny");
  const auto action = action_named(fields.action);
  if (!action) return wrong("action must be publish, subscribe or all");
  const auto qos = qos_levels(fields.qos);
  if (!qos) return wrong("qos must be one or more of 0, 1 and 2");
  AclRule rule{.allow = fields.permission == "allow", .action = *action, .qos = *qos};
  const std::string& retain = fields.retain;
  if (retain == "true" || retain == "t" || retain == "1") rule.retain = true;
  if (retain == "false" || retain == "f" || retain == "0") rule.retain = false;
  if (!rule.retain && !retain.empty() && retain != "all") return wrong("retain must be true, false or all");
  if (fields.topics.empty()) return wrong("topic is missing");
  for (const std::string& text : fields.topics) {
    const AclTopic& where = rule.topics.emplace_back(AclTopic::from_text(text));
    if (!topic::is_valid_filter(where.filter)) return wrong("topic must be a valid topic filter");
    if (!where.unknown_placeholder().empty()) return wrong(unknown_placeholder_error(where));
  }
  return rule;
}

}  // namespace meshmq::broker
