#pragma once
// Passes over all connections or sessions of a worker, as steps of a job. What exists throughout a pass is
// visited exactly once.

#include <functional>

#include "base/jobs.hpp"
#include "broker/channel/channel_table.hpp"
#include "broker/session/session_registry.hpp"

namespace meshmq::broker {

/// `visit` may close the connection.
Jobs::Step channel_pass(const ChannelTable& channels, std::function<void(Channel&, Now)> visit);
/// `visit` may change or end the session.
Jobs::Step changing_session_pass(const SessionRegistry& sessions, std::function<void(Session&, Now)> visit);
/// Calls `done` after the last slice of `step`.
Jobs::Step followed_by(Jobs::Step step, std::function<void(Now)> done);
/// `done` follows the last visit, and may add and remove sessions.
Jobs::Step session_pass(const SessionRegistry& sessions, std::function<void(const Session&)> visit,
                        std::function<void(Now)> done);

}  // namespace meshmq::broker
