#pragma once
// The configuration files that `meshmq init` writes.

#include <string>

#include "server/init/cluster_plan.hpp"

namespace meshmq::server {

struct ClusterSecrets {
  std::string cookie;
  std::string dashboard_password;
  std::string api_secret;
  std::string backend_password;
};

std::string render_node_conf(const ClusterPlan& plan, const std::string& host, const ClusterSecrets& secrets);
/// Turns the meshmq.conf of `model` into that of `host`, and keeps the operator's changes.
std::string adapt_node_conf(const std::string& text, const ClusterPlan& plan, const std::string& model,
                            const std::string& host);
std::string render_link_options(const ClusterPlan& plan, const std::string& host);
std::string render_starter_acl();
/// A shell can read it.
std::string render_passwords(const ClusterSecrets& secrets);

}  // namespace meshmq::server
