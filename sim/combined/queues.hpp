#pragma once
// Declared queues in the combined mode. A queue and its dead letters are one subscription in the ledger,
// which exists whether consumers do or not.

#include "sim/combined/plan.hpp"
#include "sim/process.hpp"

namespace meshmq::sim {

void add_queue(Plan& plan, Random& random);

bool consumes_queue(const ClientPlan& client);
/// The client ID of the session that holds the jobs.
std::string job_lane();
/// MQTT 5 consumers reject these, so only the reader of dead letters can pay that debt.
bool rejects_job(const ClientPlan& client, std::uint64_t message);
bool is_ordered_job(const Plan& plan, const ClientPlan& client, std::uint64_t message);
bool routes_queues(const Plan& plan, Process& process);

}  // namespace meshmq::sim
