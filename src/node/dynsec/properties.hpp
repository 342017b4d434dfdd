#pragma once
// An entity as properties that can change independently of each other.

#include <map>
#include <string>

#include "node/dynsec/entity.hpp"

namespace meshmq::node::dynsec {

/// Each value is an encoded entity that has only this property. Every link is a property of its own.
using Properties = std::map<std::string, std::string>;

Properties properties_of(const Entity& entity);
/// An unreadable or unknown property disables the entity.
Entity entity_of(const Properties& properties);

}  // namespace meshmq::node::dynsec
