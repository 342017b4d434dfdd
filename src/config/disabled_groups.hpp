#pragma once
// Merges the listeners and backends that an EMQX 5 configuration disables.

#include "config/layers.hpp"

namespace meshmq::config {

/// Call it after all sources, whose values take precedence.
void add_disabled_groups(Merged& merged, const Emqx5Layer& layer);
/// A key `enable` opens such a listener. Up to version 0.4, that key had no effect.
bool opens_disabled_listener(const Merged& merged);

}  // namespace meshmq::config
