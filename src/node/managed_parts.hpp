#pragma once
// The parts of the control thread that operators, the API and the shell query and change. A caller includes
// the headers of the parts that it uses.

#include "node/contract/jobs.hpp"

namespace meshmq::node {

class AccessAdmin;
class AccessReviews;
class Alarms;
class DynamicSecurity;
class EvacuationControl;
class Integration;
class OperatorWrites;
class PeerCalls;
class Profiles;
class QueueControl;
class RetainedAndDelayed;
class RouteListing;
class SharedSettings;
class StreamControl;
class Submissions;
class Watches;

struct ManagedParts {
  AccessAdmin& access;
  Alarms& alarms;
  PeerCalls& calls;
  EvacuationControl& evacuation;
  const RouteListing& listing;
  RetainedAndDelayed& messages;
  OperatorWrites& operator_writes;
  SharedSettings& settings;
  Submissions& submissions;
  Watches& watches;
  Profiles& profiles;
  Integration& integration;
  Jobs& jobs;
  QueueControl& queues;
  DynamicSecurity& dynsec;
  AccessReviews& reviews;
  StreamControl& streams;
};

}  // namespace meshmq::node
