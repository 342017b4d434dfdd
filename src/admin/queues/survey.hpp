#pragma once
// Requests about queues and backlogs to all running nodes, as the command `queues local ...`.

#include <functional>
#include <span>

#include "admin/context/context.hpp"
#include "broker/contract/backlog.hpp"
#include "rule/sql/value.hpp"

namespace meshmq::admin {

/// One value for each running node: null if it does not have the backlog, missing if it did not respond.
using QueueSurveyDone = std::function<void(const std::vector<rule::Value>&)>;

/// Each node answers with the figures of its queues, by name.
void survey_queue_stats(Context& context, Now now, QueueSurveyDone done);
void survey_backlog(Context& context, const broker::BacklogRequest& request, Now now, QueueSurveyDone done);

/// This node's part. False: the words are no request.
bool answer_queue_survey(Context& context, std::span<const std::string> words, Now now,
                         const std::function<void(const rule::Value&)>& done);

}  // namespace meshmq::admin
