#pragma once
// Messages between MovePreparation and the workers.

#include <cstdint>
#include <string>

namespace meshmq::node {

/// `node` is about to request the session.
struct DescribeSession {
  std::string client_id;
  std::string node;
  std::uint64_t request = 0;
};
struct SessionDescribed {
  std::string node;
  std::uint64_t request = 0;
  std::string subscriptions;  ///< broker::ExpectedSessions::describe()
};
struct ExpectSession {
  std::string client_id;
  std::uint64_t request = 0;
  std::string subscriptions;
};
/// All nodes know the routes of its subscriptions.
struct SessionExpected {
  std::uint64_t request = 0;
};

}  // namespace meshmq::node
