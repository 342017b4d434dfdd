#pragma once
// A node's metrics under the Prometheus names of EMQ X 4 and EMQX 5.

#include <string>
#include <string_view>
#include <vector>
#include "rest/monitor/prometheus.hpp"

namespace meshmq::rest {

struct EmqxSample {
  std::string name;
  std::string type;  ///< counter or gauge
  std::string help;
  double value = 0;
  std::string labels{};  ///< as they stand between the braces

  void label_with_node(std::string_view node);
};

/// Pure. Without the label `node`.
std::vector<EmqxSample> emqx_samples(const Exposed& exposed);
/// Sorted by name. Samples with the same name and labels are added up.
std::string exposition(const std::vector<EmqxSample>& samples);
/// 0 if there is no such counter.
std::uint64_t counter_value(const admin::Counters& counters, std::string_view name);

}  // namespace meshmq::rest
