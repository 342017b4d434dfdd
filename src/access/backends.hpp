#pragma once
// Backends of authentication that need the outside. Each has a MakeBackend and a row in backends.cpp.

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "access/backend_settings.hpp"
#include "base/log.hpp"
#include "base/result.hpp"
#include "node/access/auth_backend.hpp"

namespace boost::asio {
class io_context;
}

namespace meshmq::node {
class DynamicSecurity;
}

namespace meshmq::access {

/// What a backend is made from; it may keep a copy.
struct BackendContext {
  boost::asio::io_context& io;  ///< the control thread's loop; it outlives the backend
  BackendSettings settings;
  /// The way of an answer that ask() has put off. Called from the loop, never from within ask(), cancel() or
  /// a destructor. The next ask() may come from within this call.
  std::function<void(node::AuthQuestionId, node::AuthAnswer)> answer;
  Logger log;
  node::DynamicSecurity* dynsec = nullptr;  ///< nullptr: the settings are only checked
  /// The IDs in the last JWKS. They outlive a backend, so that its successor notices a withdrawn key.
  std::shared_ptr<std::set<std::string>> key_ids = std::make_shared<std::set<std::string>>();
};

/// A backend, or nullptr if the settings do not ask for it. An error ends the start of the node.
using MakeBackend = Result<std::unique_ptr<node::AuthBackend>>(const BackendContext&);

struct BackendSlot {
  std::string name;
  MakeBackend* make;
};
/// The backends of which a key is set, in the order in which they are asked where auth_order and acl_order
/// are silent.
Result<std::vector<BackendSlot>> backend_slots(const config::Access& options);
/// What would keep these backends from being made. No server is asked.
std::vector<std::string> backend_errors(const config::Access& options);

}  // namespace meshmq::access
