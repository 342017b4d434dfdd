#pragma once
// Rules, resources and shared actions as operators define them. Settings are JSON objects, kept as text.

#include <cstdint>
#include <string>
#include <vector>

#include "base/time.hpp"

namespace meshmq::rule {

/// Whose SQL and templates a rule was written for: EMQ X 4.3 or EMQX 5.
enum class Dialect : std::uint8_t { v4, v5 };

/// A destination. Each resource is a sink: it has one durable backlog, which all its actions share.
struct Resource {
  std::string id{};
  std::string type{};  ///< the name of a ResourceType
  std::string config = "{}";
  std::string description{};
  WallMillis created_at = 0;
  bool enabled = true;  ///< false: the backlog is kept and grows, but nothing is sent

  friend bool operator==(const Resource&, const Resource&) = default;
};

struct Action {
  std::string id{};
  /// The name of an ActionType, or `shared`: the SharedAction whose id is the parameter `$action`.
  std::string name{};
  std::string params = "{}";  ///< `$resource` names the resource
  std::vector<Action> fallbacks{};

  friend bool operator==(const Action&, const Action&) = default;
};

/// An action that several rules refer to by its id, as in EMQX 5.
struct SharedAction {
  Action action{};
  std::string description{};
  bool enabled = true;

  friend bool operator==(const SharedAction&, const SharedAction&) = default;
};

struct Rule {
  std::string id{};
  std::string sql{};
  Dialect dialect = Dialect::v4;
  std::vector<Action> actions{};
  bool enabled = true;
  bool stop_on_failure = false;  ///< on_action_failed = stop
  std::string description{};
  WallMillis created_at = 0;
  std::string name{};  ///< a label of EMQX 5; need not be unique

  friend bool operator==(const Rule&, const Rule&) = default;
};

struct Definitions {
  std::vector<Resource> resources{};
  std::vector<SharedAction> actions{};
  std::vector<Rule> rules{};

  friend bool operator==(const Definitions&, const Definitions&) = default;
};

enum class DefinitionKind : std::uint8_t { resource = 1, action = 2, rule = 3 };

}  // namespace meshmq::rule
