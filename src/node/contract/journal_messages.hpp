#pragma once
// What a node's threads say to each other about durable sessions.

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "broker/contract/ports.hpp"
#include "broker/journal/journal_rows.hpp"
#include "node/contract/store.hpp"

namespace meshmq::broker {
struct ReplayedSession;
}

namespace meshmq::node {

// ---------------------------------------------------------------- to control

/// Answered by JournalWritten.
struct JournalChanges {
  broker::WorkerIndex worker;
  std::shared_ptr<broker::JournalBatch> batch;
};
/// From ControlPorts::journal_disk().
struct JournalStored {
  StoreOutcome outcome;
};
/// Answer to AskForReceipts.
struct AsksForReceipts {};
/// Answer to SessionKeep.
struct SessionKept {
  std::string node;
  std::uint64_t request = 0;
};

// ---------------------------------------------------------------- to workers

struct JournalOpened {
  broker::RowNumber first_row = 0;
  bool restoring = false;  ///< no message may be routed here before RoutesRestored
  std::vector<broker::JournalParcel> outbox{};
};
struct SessionReplayed {
  std::shared_ptr<broker::ReplayedSession> session;
  Duration grace{0};  ///< as in SessionRestore
};
/// The routes of all sessions that were on disk are committed.
struct RoutesRestored {};
/// The node has met its cluster: what it was routing when it crashed is routed anew.
struct ResumeIntake {
  broker::JournalIntake intake;
};
struct JournalWritten {
  broker::BatchNumber batch = 0;
};
/// The node has durable sessions, or none any more: see Receipts.
struct AskForReceipts {
  bool on = false;
};
/// Members whose routes this process does not know yet: see Outbox.
struct UnmetMembers {
  std::vector<std::string> nodes;
};
/// The old home of a session wants to hear when the disk has all that came from there.
struct SessionKeep {
  std::string client_id;
  SessionKept answer;
};
/// The new home of a session has said so.
struct SessionKeptElsewhere {
  std::string client_id;
};

}  // namespace meshmq::node
