#pragma once
// What the cluster.hocon of an EMQX 5 export means for this node, together with the node's own configuration.

#include <cstdint>
#include <string>
#include <vector>

#include "admin/context/configuration.hpp"
#include "rule/contract/definitions.hpp"

namespace meshmq::admin {

struct Emqx5Settings {
  ConfigValues changes{};
  std::vector<std::string> obstacles{};  ///< may restrict access, and cannot be applied
  std::vector<std::string> unapplied{};  ///< other settings that cannot be applied
  std::vector<std::string> omitted{};    ///< rules and features that do not run
  std::vector<std::string> remarks{};
  rule::Definitions definitions{};

  // The rows of the export do not say how they were used.
  std::string hash_scheme{};  ///< as auth.mnesia.import_hash; empty if no configuration has it
  bool users_by_client_id = false;
  std::string user_chain{};   ///< see Emqx5Export::User
  std::string scram_chain{};  ///< empty if SCRAM is not enabled
  std::uint32_t scram_iterations = 4096;
  bool uses_acl_lists = true;
};

}  // namespace meshmq::admin
