#pragma once
// Finds the files and variables of an EMQX 5 deployment and merges them in EMQX's order.

#include <filesystem>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "hocon/value.hpp"

namespace meshmq::config::emqx5 {

/// Everything that the translation learns from outside, so that it does no I/O itself.
struct Host {
  std::vector<std::pair<std::string, std::string>> variables{};
  std::function<Result<std::string>(const std::string& path)> read{};  ///< Errc::not_found if it is missing
  std::function<bool(const std::string& path)> exists{};               ///< also true if it is not accessible
  std::function<std::string()> name{};
  std::function<std::string()> address{};  ///< that the name resolves to; empty if there is none

  /// Empty if it is not set.
  std::string variable(std::string_view wanted) const;
};

struct Deployment {
  std::filesystem::path root{};  ///< /opt/emqx in EMQX's image
  std::filesystem::path etc{};
  std::filesystem::path data{};
  std::vector<std::string> layers{};  ///< the configuration files that were read
  std::vector<std::string> includes{};
  std::set<std::string> variables{};  ///< the names of those that were applied
  hocon::Value tree{};

  /// Where the file is that EMQX would open for `written`. A deployment may have been copied elsewhere.
  std::string locate(std::string written, const Host& host) const;
};

inline constexpr std::string_view variable_origin = "environment ";

/// Whether EMQX 5 has this top-level key.
bool is_root(std::string_view name);
/// Whether the text is an EMQX 5 configuration, rather than one of MeshMQ or EMQ X 4.
bool is_configuration(std::string_view text);

/// `file` is an EMQX 5 configuration that the operator has named. Without one, the result is empty unless
/// there are files where EMQX's image has them, or variables that only EMQX 5 has.
Result<std::optional<Deployment>> find_deployment(const std::optional<std::string>& file, const Host& host);
/// The same with the cluster.hocon of an export as a further layer, which is the only one if there is no
/// deployment.
Result<Deployment> deployment_with_export(std::string_view cluster_hocon,
                                          const std::optional<std::string>& file, const Host& host);

}  // namespace meshmq::config::emqx5
