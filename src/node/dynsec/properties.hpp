#pragma once
// An entity as properties that can change independently of each other.

#include <string>
#include <vector>

#include "node/dynsec/entity.hpp"

namespace meshmq::node::dynsec {

/// Every link and every ACL is a property of its own.
struct Property {
  std::string name;
  std::string value;  ///< an encoded entity that has only this property; empty: it was removed
};
using Properties = std::vector<Property>;

/// The properties that differ. They do not express a new order of ACLs.
Properties changes_between(const Entity& before, const Entity& after);
/// Of ACLs with equal priorities, changed ones come last. An unreadable or unknown property disables the
/// entity.
Entity with_changes(const Entity& base, const Properties& changes);

}  // namespace meshmq::node::dynsec
