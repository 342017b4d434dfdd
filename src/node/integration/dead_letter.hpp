#pragma once
// Dead letters: records that were set aside, with their errors. A sink stores them in one more lane.

#include <cstdint>
#include <string>
#include <string_view>

#include "node/integration/messages.hpp"

namespace meshmq::node {

/// Version 0.2 takes it for the backlog of an undefined resource, which it keeps and never writes.
std::string dead_letter_lane(std::string_view resource);
bool is_dead_letter_lane(std::string_view lane);
/// The resource of either kind of lane.
std::string_view sink_of_lane(std::string_view lane);

/// Both get a new message `id`, because a lane ignores one that it has seen. The record's id is preserved.
mqtt::MessagePtr make_dead_letter(const SetAside& rejected, std::uint64_t id, Now now);
mqtt::MessagePtr make_replayed(const mqtt::Message& letter, std::uint16_t lanes, std::uint64_t id, Now now);

/// The JSON object that operators and the dead-letter topic get.
std::string describe_dead_letter(const SetAside& rejected);
std::string describe_dead_letter(const mqtt::MessagePtr& letter);
/// Its member `id`.
std::string dead_letter_id(const mqtt::Message& letter);

}  // namespace meshmq::node
