#pragma once
// Decides which settings of an EMQX 5 export a running node takes over.

#include <string_view>

#include "admin/data/emqx5_settings.hpp"
#include "base/result.hpp"
#include "config/layers.hpp"

namespace meshmq::server {

/// `running` is what the node has made of `request`.
Result<admin::Emqx5Settings> exported_settings(std::string_view cluster_hocon, const config::Request& request,
                                               const config::Merged& running);

}  // namespace meshmq::server
