#include "sim/combined/evidence.hpp"

#include <fmt/format.h>

#include <array>
#include <bit>

namespace meshmq::sim {

namespace {

std::string span_text(Span span) {
  return fmt::format("{}-{}", span.begin / 1000,
                     span.end == Span::open ? "" : std::to_string(span.end / 1000));
}

}  // namespace

std::string describe_outages(const History& history) {
  static constexpr std::array kinds{"crash",      "stop",      "partition", "slow link",
                                    "disk stall", "disk full", "slowness"};
  std::string text;
  history.any(Outage::any, {}, [&](const Outage& outage) {
    const auto kind = static_cast<std::size_t>(std::countr_zero(unsigned{outage.kind}));
    text += fmt::format(" {} {} {} {};", kinds.at(kind), outage.node, outage.peer, span_text(outage.span));
    return false;
  });
  return text;
}

std::string describe(const SessionHistory& session) {
  std::string text;
  for (const SessionHistory::Stay& stay : session.stays)
    text += fmt::format(" on {} {};", stay.node, span_text(stay.span));
  for (const Span doubled : session.doubled) text += fmt::format(" two sessions {};", span_text(doubled));
  return text;
}

std::string describe(const Trail& trail) {
  std::string text;
  for (const Trail::Hop& hop : trail.hops)
    text += fmt::format(" {} > {} {} {};", hop.from, hop.to, hop.group, span_text(hop.span));
  for (const Trail::Buffering& buffering : trail.bufferings) {
    const std::string target = buffering.is_for_any_group() ? "any group" : buffering.target;
    text += fmt::format(" buffered on {} for {} {};", buffering.node, target, span_text(buffering.span));
  }
  return text;
}

}  // namespace meshmq::sim
