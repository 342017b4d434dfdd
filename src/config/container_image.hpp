#pragma once
// What the container image (packaging/docker/Dockerfile) adds to the configuration file.

#include <filesystem>

#include "config/source/source.hpp"

namespace meshmq::config {

/// Makes the image's volume the default data directory, and warns of edited plugin files that `file` does not
/// include. Does nothing unless `installed`, the installed meshmq.conf, belongs to the image.
void adapt_to_container_image(const std::filesystem::path& installed, Source& file);

}  // namespace meshmq::config
