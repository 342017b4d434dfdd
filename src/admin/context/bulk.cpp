#include "admin/context/bulk.hpp"

namespace meshmq::admin {

namespace {

struct BulkWrite {
  std::string_view kind;
  node::Jobs::Step step;
  std::function<void()> done;
};

void run_write_round(Context& context, const std::shared_ptr<BulkWrite>& job) {
  constexpr int slices_per_commit = 16;
  context.control.jobs().start(job->kind, [&context, job, slices = 0](Budget& budget, Now now) mutable {
    const bool finished = job->step(budget, now);
    if (!finished && ++slices < slices_per_commit) return false;
    const auto go_on = [&context, job, finished] { finished ? job->done() : run_write_round(context, job); };
    // A failing disk would cost a timeout in every round.
    context.control.stats().store_refusing ? go_on() : context.when_known(now, go_on);
    return true;
  });
}

}  // namespace

node::Jobs::Step in_sequence(std::vector<node::Jobs::Step> steps) {
  return [steps = std::move(steps), next = std::size_t{0}](Budget& budget, Now now) mutable {
    while (next < steps.size() && steps[next](budget, now)) ++next;
    return next == steps.size();
  };
}

void run_writes(Context& context, std::string_view kind, node::Jobs::Step step, std::function<void()> done) {
  run_write_round(context, std::make_shared<BulkWrite>(BulkWrite{kind, std::move(step), std::move(done)}));
}

}  // namespace meshmq::admin
