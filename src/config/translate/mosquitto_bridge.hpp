#pragma once
// A `connection` block of mosquitto as keys below `bridge.mqtt.<name>.`.

#include "config/translate/mosquitto_conf.hpp"
#include "config/translate/mosquitto_listener.hpp"
#include "config/translate/translation.hpp"

namespace meshmq::config {

/// The whole keys of all bridges. Adds notes, dangers and errors to `messages`.
MosquittoSettings bridge_settings(const MosquittoConf& conf, Translation& messages);

}  // namespace meshmq::config
