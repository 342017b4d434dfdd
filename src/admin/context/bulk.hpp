#pragma once
// Operations on many rows, as jobs of the control thread.

#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "admin/context/context.hpp"

namespace meshmq::admin {

/// A step that calls `write(row, now)` for every row. `write` returns about how many bytes it wrote.
template <class Row, class Write>
node::Jobs::Step writing_each(Cursor<Row> rows, Write write) {
  return [rows = std::move(rows), write](Budget& budget, Now now) {
    return rows.advance(budget, [&](const Row& row) { budget.spend(Budget::heavy_row, write(row, now)); });
  };
}

node::Jobs::Step in_sequence(std::vector<node::Jobs::Step> steps);

/// Runs a job that writes shared tables. Every few slices, and before `done`, it waits for the disk and the
/// other nodes, so that its rows do not pile up in front of those of clients.
void run_writes(Context& context, std::string_view kind, node::Jobs::Step step, std::function<void()> done);

/// Runs `work` on a background thread, and passes its result to `done` on the control thread. Only `done` may
/// own objects of the control thread.
template <class Work, class Done>
void in_background(Context& context, Work work, Done done) {
  const auto result = std::make_shared<std::optional<decltype(work())>>();
  context.host.offload([result, work = std::move(work)]() mutable { result->emplace(work()); },
                       [result, done = std::move(done)] { done(std::move(**result)); });
}

}  // namespace meshmq::admin
