#pragma once
// What nodes say to each other even when nothing happens.

#include <string_view>

namespace meshmq::cluster::wire {

/// Whether the frame is one of the digests that come every few seconds. Only its kind is read.
bool is_routine(std::string_view frame);

}  // namespace meshmq::cluster::wire
