#pragma once
// An EMQX 5 deployment on this machine as part of a node's configuration.

#include <optional>
#include <string>

#include "config/emqx5/export.hpp"
#include "config/layers.hpp"
#include "config/translate/translation.hpp"

namespace meshmq::config {

/// Whether the file can be read and is an EMQX 5 configuration.
bool is_emqx5_file(const std::string& path);

/// Reads the environment into `layers`, and with it the deployment, if there is one. What its files say
/// overrides layers.file, and what its variables say counts as environment. `file` is one of its files that
/// the operator has named.
void read_environment_and_emqx5(const std::optional<std::string>& file, const Variables& variables,
                                Layers& layers);

/// The deployment as a configuration file of MeshMQ.
Translation translate_emqx5(const std::string& file, Variables variables);

/// The cluster.hocon of an export, as part of the deployment of the node that `request` describes.
Result<emqx5::TranslatedExport> translate_emqx5_export(std::string_view cluster_hocon,
                                                       const Request& request);

}  // namespace meshmq::config
