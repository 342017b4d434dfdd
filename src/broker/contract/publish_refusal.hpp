#pragma once
// Why a PUBLISH is answered with "quota exceeded".

#include <cstdint>
#include <string_view>

namespace meshmq::broker {

enum class PublishRefusal : std::uint8_t {
  none,
  delayed_full,
  memory,
  disk,
  session_store,
  session_store_max,
  client_quota,
  overall_quota
};

/// For people; names the key.
constexpr std::string_view to_string(PublishRefusal why) {
  switch (why) {
    case PublishRefusal::none:
      return {};
    case PublishRefusal::delayed_full:
      return "as many delayed messages as module.delayed.max_delayed_messages allows";
    case PublishRefusal::memory:
      return "memory is short (node.memory_mark): the message is not retained";
    case PublishRefusal::disk:
      return "the disk does not take it (alarm store_failing)";
    case PublishRefusal::session_store:
      return "the disk does not take it (alarm session_store_full, zone.*.session_store), or a copy is "
             "missing (cluster.session_copies_min)";
    case PublishRefusal::session_store_max:
      return "a queue that it would join has no more room on disk (node.session_store_max)";
    case PublishRefusal::client_quota:
      return "more messages than zone.*.quota.conn_messages_routing allows";
    case PublishRefusal::overall_quota:
      return "more messages than zone.*.quota.overall_messages_routing allows";
  }
  return {};
}

}  // namespace meshmq::broker
