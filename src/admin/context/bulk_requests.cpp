#include "admin/context/bulk_requests.hpp"

#include <utility>

namespace meshmq::admin {

void BulkRequests::run(Jobs& jobs, std::string_view kind, Next next, Done done, Now now) {
  const auto requests = std::make_shared<BulkRequests>();
  requests->jobs_ = &jobs;
  requests->kind_ = kind;
  requests->next_ = std::move(next);
  requests->done_ = std::move(done);
  jobs.run(kind, requests->step(), now);
}

BulkRequests::Done BulkRequests::begin(std::size_t bytes) {
  ++in_flight_;
  in_flight_bytes_ += bytes;
  uncharged_bytes_ += bytes;
  return [self = shared_from_this(), bytes] {
    --self->in_flight_;
    self->in_flight_bytes_ -= bytes;
    self->resume();
  };
}

Jobs::Step BulkRequests::step() {
  return std::bind_front(&BulkRequests::run_slice, shared_from_this());
}

bool BulkRequests::run_slice(Budget& budget, Now now) {
  while (has_more_ && has_room()) {
    if (budget.exhausted()) return false;
    has_more_ = next_(*this, now);
    budget.spend(Budget::heavy_row, std::exchange(uncharged_bytes_, 0));
  }
  // A job that only waited would keep the event loop spinning.
  has_job_ = false;
  resume();
  return true;
}

void BulkRequests::resume() {
  if (has_job_) return;
  if (!has_more_ && in_flight_ == 0) return done_();
  has_job_ = has_more_ && has_room();
  if (has_job_) jobs_->start(kind_, step());
}

}  // namespace meshmq::admin
