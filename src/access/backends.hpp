#pragma once
// Backends of authentication that need the outside. Each is one source file that defines its MakeBackend.

#include <functional>
#include <memory>
#include <vector>

#include "base/log.hpp"
#include "base/result.hpp"
#include "config/access_options.hpp"
#include "node/access/auth_backend.hpp"

namespace boost::asio {
class io_context;
}

namespace meshmq::access {

/// What a backend is made from; it may keep a copy.
struct BackendContext {
  boost::asio::io_context& io;  ///< the control thread's loop; it outlives the backend
  config::Access options;
  /// The way of an answer that AuthBackend::ask() has put off. Called from the loop, not from a destructor.
  std::function<void(node::AuthQuestionId, node::AuthAnswer)> answer;
  Logger log;
};

/// A backend, or nullptr if the options do not ask for it. An error ends the start of the node.
using MakeBackend = Result<std::unique_ptr<node::AuthBackend>>(const BackendContext&);

#define MESHMQ_DECLARE(name) MakeBackend make_##name##_backend;
MESHMQ_AUTH_BACKENDS(MESHMQ_DECLARE)
#undef MESHMQ_DECLARE

inline std::vector<MakeBackend*> backend_makers() {
#define MESHMQ_ROW(name) make_##name##_backend,
  return {MESHMQ_AUTH_BACKENDS(MESHMQ_ROW)};
#undef MESHMQ_ROW
}

}  // namespace meshmq::access
