#pragma once

#include "rule/actions/databases.hpp"

namespace meshmq::rule {

inline constexpr DatabaseKind kafka_kind{"bridge_kafka", "kafka", "servers", 9092};

}  // namespace meshmq::rule
