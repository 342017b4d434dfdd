#include "broker/session/received_messages.hpp"

#include <algorithm>

#include "base/hash.hpp"
#include "topic/filter.hpp"

namespace meshmq::broker {

namespace {

bool matches_one_of(const std::vector<std::string>& filters, std::string_view topic) {
  return std::any_of(filters.begin(), filters.end(),
                     [&](const std::string& filter) { return topic::matches(filter, topic); });
}

}  // namespace

std::uint64_t received_id(const Outgoing& outgoing) {
  return outgoing.message->id() + (outgoing.group ? hash_bytes(outgoing.group->text()) : 0);
}

ReceivedMessages::Merge& ReceivedMessages::merge() {
  if (!merge_) merge_ = std::make_unique<Merge>();
  return *merge_;
}

bool ReceivedMessages::contains(const Outgoing& outgoing) const {
  const std::uint64_t id = outgoing.message->id();
  if (id == 0) return false;
  if (outgoing.group) return ids_.contains(received_id(outgoing));
  return contains_message(ids_, outgoing) || delivered_by_merged(outgoing);
}

bool ReceivedMessages::insert(const Outgoing& outgoing) {
  if (outgoing.message->id() == 0) return true;
  return !contains(outgoing) && ids_.insert(received_id(outgoing)).second;
}

/// At QoS 0 a loss is preferable to a duplicate.
bool ReceivedMessages::delivered_before_merge(const Outgoing& outgoing) const {
  if (outgoing.group || !merge_ || merge_->local.filters.empty()) return false;
  const bool qos0 = outgoing.qos == mqtt::QoS::at_most_once;
  if (qos0 && ids_.contains(downgraded_id(*outgoing.message))) return true;
  if (!qos0 && !merge_->local.ids.contains(outgoing.message->id())) return false;
  return matches_one_of(merge_->local.filters, outgoing.message->topic());
}

bool ReceivedMessages::delivered_by_merged(const Outgoing& outgoing) const {
  return merge_ && !outgoing.group && merge_->merged.ids.contains(outgoing.message->id()) &&
         matches_one_of(merge_->merged.filters, outgoing.message->topic());
}

}  // namespace meshmq::broker
