#pragma once
// Recognizes the frames that nodes exchange even when idle.

#include <string_view>

namespace meshmq::cluster::wire {

/// Whether the frame is one of the periodic digests. Only its kind is read.
bool is_routine(std::string_view frame);

}  // namespace meshmq::cluster::wire
