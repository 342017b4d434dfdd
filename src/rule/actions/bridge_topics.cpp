#include "rule/actions/bridge_topics.hpp"

#include <algorithm>

#include "topic/filter.hpp"

namespace meshmq::rule {

namespace {

/// Both filters match the same topic, so they first differ where one has a wildcard or `/#`.
bool is_more_specific(std::string_view filter, std::string_view other) {
  const auto breadth = [](std::string_view rest) {
    return rest.starts_with('#') ? 3 : rest.starts_with('+') ? 2 : rest == "/#" ? 1 : 0;
  };
  const auto common = static_cast<std::size_t>(std::ranges::mismatch(filter, other).in1 - filter.begin());
  return breadth(filter.substr(common)) < breadth(other.substr(common));
}

}  // namespace

std::string BridgeTopic::rename(std::string_view topic, std::string_view node) const {
  if (topic.starts_with(strip)) topic.remove_prefix(strip.size());
  return with_value(add, "${node}", node).append(topic);
}

std::optional<BridgeRoute> find_route(std::span<const BridgeTopic> topics, std::string_view topic,
                                      std::string_view node) {
  const BridgeTopic* specific = nullptr;
  const BridgeTopic* renaming = nullptr;
  for (const BridgeTopic& one : topics) {
    if (!one.source.empty() || !topic::matches(one.filter, topic)) continue;
    if (specific == nullptr || !is_more_specific(specific->filter, one.filter)) specific = &one;
    if (renaming == nullptr && !(one.strip.empty() && one.add.empty())) renaming = &one;
  }
  if (specific == nullptr) return std::nullopt;
  return BridgeRoute{renaming == nullptr ? std::string(topic) : renaming->rename(topic, node), specific->qos};
}

std::string with_value(std::string text, std::string_view placeholder, std::string_view value) {
  for (std::size_t at = text.find(placeholder); at != std::string::npos;
       at = text.find(placeholder, at + value.size()))
    text.replace(at, placeholder.size(), value);
  return text;
}

}  // namespace meshmq::rule
