#pragma once
// The cluster.hocon of an export is only one layer of a configuration. It is translated as part of this
// node's deployment, so that emqx.conf and variables override it as they did in EMQX.

#include <optional>
#include <string>
#include <string_view>

#include "config/emqx5/translate.hpp"

namespace meshmq::config::emqx5 {

struct TranslatedExport {
  Translated before{};  ///< the deployment alone; EMQX's defaults if the node has none
  Translated after{};
  bool knows_authorization = false;  ///< false: it may be in an emqx.conf that the node does not have
};

/// `file` is as for find_deployment().
Result<TranslatedExport> translate_export(std::string_view cluster_hocon,
                                          const std::optional<std::string>& file, const Host& host);

}  // namespace meshmq::config::emqx5
