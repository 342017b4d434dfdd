#pragma once
// What `meshmq init` tells the operator to do next.

#include <string>
#include <vector>

#include "server/init/cluster_plan.hpp"

namespace meshmq::server {

/// `out` is the directory as the operator has named it.
std::string steps_after_creation(const ClusterPlan& plan, const std::string& out);
std::string steps_after_addition(const ClusterPlan& plan, const std::string& out,
                                 const std::vector<std::string>& added);
std::string steps_after_devices(const ClusterPlan& plan, const std::string& out, int days);
std::string steps_after_renewal(const ClusterPlan& plan, const std::string& out, int days);

}  // namespace meshmq::server
