#pragma once
// Runs the messages that this node's clients publish to `$CONTROL/dynamic-security/v1`.

#include <cstddef>
#include <deque>
#include <memory>

#include "admin/context/context.hpp"
#include "node/contract/access_messages.hpp"

namespace meshmq::admin::dynsec {

/// Messages run one after another, in slices. Each is answered once the disk and all running nodes have its
/// changes; the next does not wait for that. Thread rule: the control thread.
class CommandQueue {
 public:
  static constexpr std::size_t commands_max = 1000;  ///< in one message
  static constexpr std::size_t message_bytes_max = 8 << 20;
  /// Of the messages that wait, and of the responses that wait.
  static constexpr std::size_t held_bytes_max = 64 << 20;

  /// The queue must outlive the last event of `context`.
  CommandQueue(Context& context, Logger log);
  CommandQueue(const CommandQueue&) = delete;
  CommandQueue& operator=(const CommandQueue&) = delete;

 private:
  struct Batch;

  void add(node::CommandRequest request, Now now);
  /// These three work on the first batch.
  void prepare();
  bool advance(Budget& budget, Now now);
  void finish(Now now);
  void record(Batch& batch, Now now);
  void respond(Batch& batch, const Result<void>& committed, Now now);

  Context& context_;
  const Logger log_;
  std::deque<std::shared_ptr<Batch>> batches_;
  std::size_t request_bytes_ = 0;
  std::size_t response_bytes_ = 0;
  bool warned_ = false;
};

}  // namespace meshmq::admin::dynsec
