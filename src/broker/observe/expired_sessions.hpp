#pragma once
// Remembers the latest sessions that expired with undelivered messages.

#include <deque>
#include <string>

#include "base/printable.hpp"
#include "broker/session/session.hpp"

namespace meshmq::broker {

/// The counter discards.session_ended includes the messages of those that are forgotten.
class ExpiredSessions {
 public:
  static constexpr std::size_t records_max = 100;

  struct Record {
    std::string client_id;
    std::uint32_t expiry_s = 0;
    bool set_by_zone = false;  ///< MQTT 3 clients cannot choose their expiry
    std::size_t zone = 0;
    TimePoint at{};
  };

  void add(const Session& session, std::size_t zone, TimePoint now) {
    if (records_.size() == records_max) records_.pop_front();
    records_.push_back({shortened(session.client_id, 256), session.expiry_s,
                        session.version != mqtt::Version::v5, zone, now});
  }
  const std::deque<Record>& records() const { return records_; }

 private:
  std::deque<Record> records_;
};

}  // namespace meshmq::broker
