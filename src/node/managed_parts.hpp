#pragma once
// The parts of the control thread that operators, the API and the shell query and change.

#include "node/access/access_admin.hpp"
#include "node/calls/peer_calls.hpp"
#include "node/contract/alarms.hpp"
#include "node/contract/jobs.hpp"
#include "node/profiles.hpp"
#include "node/retained_and_delayed.hpp"
#include "node/route_listing.hpp"
#include "node/sessions/departure/evacuation.hpp"
#include "node/tables/operator_writes.hpp"
#include "node/tables/shared_settings.hpp"
#include "node/watches/watches.hpp"

namespace meshmq::node {

class AccessReviews;
class DynamicSecurity;
class Integration;
class QueueControl;
class StreamControl;

struct ManagedParts {
  AccessAdmin& access;
  Alarms& alarms;
  PeerCalls& calls;
  Evacuation& evacuation;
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
