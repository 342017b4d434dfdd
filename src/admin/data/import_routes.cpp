#include "admin/data/import_routes.hpp"

#include <fmt/format.h>

#include <set>

#include "admin/queues/survey.hpp"
#include "admin/streams/operations.hpp"
#include "node/queues/queue_control.hpp"
#include "node/streams/stream_control.hpp"

namespace meshmq::admin {

namespace {

/// The section of an export, and the name in it.
using DeclaredName = std::pair<std::string_view, std::string>;

std::set<DeclaredName> declared_queues_and_streams(Context& context) {
  std::set<DeclaredName> names;
  for (const auto& [name, queue] : context.control.queues().catalog().all()) {
    if (!queue.holds_dead_letters) names.emplace("queues", name);
  }
  for (const auto& [name, stream] : context.control.streams().catalog().all()) names.emplace("streams", name);
  return names;
}

/// Queries the nodes in batches, because an export can have thousands of queues.
class ImportRouteWait : public std::enable_shared_from_this<ImportRouteWait> {
 public:
  ImportRouteWait(Context& context, std::set<DeclaredName> names, ImportReport report, Imported done)
      : context_(context), left_(std::move(names)), report_(std::move(report)), done_(std::move(done)) {}

  void next_batch() {
    if (left_.empty()) return done_(report_);
    context_.control.jobs().start("data import", [self = shared_from_this()](Budget&, Now now) {
      self->query(now);
      return true;
    });
  }

 private:
  static constexpr std::size_t batch_max = 128;

  void query(Now now) {
    std::vector<DeclaredName> batch;
    while (!left_.empty() && batch.size() < batch_max) batch.push_back(left_.extract(left_.begin()).value());
    unanswered_ = batch.size();
    for (const DeclaredName& one : batch) {
      const auto take = [self = shared_from_this(), one](const NodeAnswers& answers) {
        self->answered(one, answers.all_objects());
      };
      const std::vector<std::string> words{"await-route", one.second};
      one.first == "queues" ? survey_queue_nodes(context_, words, now, take)
                            : survey_stream_nodes(context_, words, now, take);
    }
  }

  void answered(const DeclaredName& one, bool is_routed) {
    if (!is_routed) {
      report_.remarks.push_back(
          fmt::format("{}, {}: declared, but not all nodes route messages to it yet", one.first, one.second));
      left_.clear();  // further batches would each wait for the same timeout
    }
    if (--unanswered_ == 0) next_batch();
  }

  Context& context_;
  std::set<DeclaredName> left_;
  ImportReport report_;
  const Imported done_;
  std::size_t unanswered_ = 0;
};

}  // namespace

Imported awaiting_new_routes(Context& context, Imported done) {
  return [&context, respond = std::move(done),
          before = declared_queues_and_streams(context)](const Result<ImportReport>& report) {
    if (!report) return respond(report);
    std::set<DeclaredName> added = declared_queues_and_streams(context);
    for (const DeclaredName& one : before) added.erase(one);
    std::make_shared<ImportRouteWait>(context, std::move(added), *report, respond)->next_batch();
  };
}

}  // namespace meshmq::admin
