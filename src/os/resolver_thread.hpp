#pragma once
// Asio starts a thread for resolving host names at the first lookup, and throws if it cannot.

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "os/thread.hpp"

namespace meshmq::os {

/// Starts that thread now, so that no later lookup for `Protocol` on `io` throws at the limit on tasks.
template <class Protocol = boost::asio::ip::tcp>
Result<void> start_resolver_thread(boost::asio::io_context& io, const std::string& name) {
  return start_library_threads(name, [&io] {
    using Resolver = typename Protocol::resolver;
    Resolver(io).async_resolve("127.0.0.1", "0", Resolver::numeric_host, [](auto&&...) {});
  });
}

}  // namespace meshmq::os
