#pragma once
// Messages of shared groups that are queued for offline members.

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"
#include "broker/contract/ports.hpp"
#include "broker/delivery/shared_groups.hpp"
#include "broker/journal/session_journal.hpp"

namespace meshmq::broker {

/// The worker that has them offers them, and a worker with an idle connected member requests them. Each offer
/// yields at most one portion, so a backlog floods no client. Thread rule: one owner.
class StrandedMessages {
 public:
  static constexpr std::size_t portion_messages = 256;
  static constexpr std::size_t portion_bytes = 1024 * 1024;
  static constexpr std::size_t offers_max = 64;

  StrandedMessages(SharedGroups& groups, SessionJournal& journal, Router& router)
      : groups_(groups), journal_(journal), router_(router) {}

  /// An offline member of this group may have some.
  void note(std::string_view group);
  /// The groups whose turn it is to be offered.
  std::vector<std::string> take_offers();
  bool wants(std::string_view group);
  /// Hands the next portion to Router::redispatch(), if the group was offered since the last one.
  void give_back(std::string_view group, Now now);

 private:
  SharedGroups& groups_;
  SessionJournal& journal_;
  Router& router_;
  std::map<std::string, bool, std::less<>> offered_;  ///< by group
  std::string last_offer_;
};

}  // namespace meshmq::broker
