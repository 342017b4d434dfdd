#pragma once
// `meshmq check-config --from-emqx` and `--from-mosquitto`.

#include "server/settings/options.hpp"

namespace meshmq::server {

/// Prints the translation, and on standard error a line for everything that it could not translate, starting
/// with what restricted access. Returns 0 if there is nothing of that kind and a node would start with the
/// result.
int translate_config(const Options& options);

}  // namespace meshmq::server
