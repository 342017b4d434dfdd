#pragma once
// Where the backlogs of queues and clients are.

#include <string>

#include "broker/contract/queues/backlog.hpp"
#include "broker/contract/queues/queue_catalog.hpp"

namespace meshmq::broker {

Backlog backlog_of_queue(const DeclaredQueue& queue);
Backlog backlog_of_client(const std::string& client_id);

}  // namespace meshmq::broker
