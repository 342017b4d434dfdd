#pragma once
// Sockets that listen.

#include <cstddef>
#include <vector>

#include "base/result.hpp"
#include "net/io/unique_fd.hpp"
#include "net/listeners/listener.hpp"

namespace meshmq::net {

/// Opens one listening socket for each of `count` workers, on the same port or path. The error is worded for
/// operators.
Result<std::vector<UniqueFd>> open_listening(const ListenerOptions& options, std::size_t count);

}  // namespace meshmq::net
