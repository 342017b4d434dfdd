#pragma once
// Success means kept: answers to operators who have written something.

#include <functional>
#include <utility>

#include "admin/context/context.hpp"

namespace meshmq::admin {

/// `done` is called when all running nodes and the disk have what this node has written, or with an error if
/// it holds, but the disk does not take it.
inline void when_committed(Context& context, Now now, std::function<void(const Result<void>&)> done) {
  context.when_known(now, [&context, done = std::move(done)] {
    if (!context.control.stats().store_refusing) return done({});
    done(fail(Errc::io,
              "the change is in effect but was not written to disk, and is lost if this node stops (alarm "
              "store_failing)"));
  });
}

}  // namespace meshmq::admin
