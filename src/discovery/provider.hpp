#pragma once
// Discovery providers: sources of other nodes' names. They carry queries and responses, and decide nothing.

#include <functional>
#include <memory>
#include <string>

#include "base/log.hpp"
#include "base/result.hpp"
#include "cluster/discovery/discovery.hpp"
#include "cluster/discovery/discovery_sources.hpp"

namespace boost::asio {
class io_context;
}

namespace meshmq::discovery {

using cluster::Discovered;
/// Called from the loop, never from within a call into the provider.
using OnAnswer = std::function<void(const Result<Discovered>&)>;

/// One strategy of cluster.discovery.
/// Thread rule: everything on the thread that runs the loop. Owner: the server; it may be destroyed during a
/// query.
class Provider {
 public:
  virtual ~Provider() = default;
  /// Starts a query, which ends in a response; some providers also respond unprompted. Ignored during a
  /// query.
  virtual void ask() = 0;
  /// cluster::DiscoveryPorts::settled()
  virtual void settled() {}
  /// cluster::DiscoveryPorts::withdraw()
  virtual void withdraw() {}
};

struct Options {
  std::string provider;  ///< cluster.discovery
  std::string node;      ///< node.name
  std::string cookie;    ///< node.cookie
  Duration interval{0};  ///< cluster.discovery_interval
  cluster::DiscoverySources sources;
  std::string previous_cookie{};  ///< node.previous_cookie; empty: none
};

/// The entry to a strategy, defined in its source file. The error says what is wrong with the options.
using MakeProvider = Result<std::unique_ptr<Provider>>(boost::asio::io_context&, const Options&, OnAnswer,
                                                       Logger);

#define MESHMQ_DECLARE(name) MakeProvider make_##name##_provider;
MESHMQ_DISCOVERY_STRATEGIES(MESHMQ_DECLARE)
#undef MESHMQ_DECLARE

/// Creates the configured provider; nullptr for `manual`. The error says what is wrong with the options.
Result<std::unique_ptr<Provider>> make_provider(boost::asio::io_context& io, Options options,
                                                OnAnswer on_answer, Logger log);

/// Whether `name` is a valid name for a node that others can link with.
bool is_node_name(std::string_view name);

}  // namespace meshmq::discovery
