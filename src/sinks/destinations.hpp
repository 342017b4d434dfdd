#pragma once
// Makes the destination of a resource.

#include <memory>

#include "sinks/destination.hpp"

namespace meshmq::sinks {

/// Fails if the config is invalid, or if this node lacks a file or a driver that it needs.
Result<DestinationPtr> make_destination(const rule::Resource& resource, std::shared_ptr<Host> host);

}  // namespace meshmq::sinks
