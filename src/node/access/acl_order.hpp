#pragma once
// An index of stored ACL rules in the order of listings: the newest first.

#include <set>
#include <string>
#include <utility>

#include "base/cursor.hpp"
#include "node/access/access_rows.hpp"

namespace meshmq::node {

using AclEntry = std::pair<AclKey, AclRow>;

/// Thread rule: one owner.
class AclOrder {
 public:
  /// `subject` and `topic` must stay in place until the rows are removed.
  void add(const Subject& subject, const std::string& topic, const AclRows& rows);
  void remove(const Subject& subject, const std::string& topic, const AclRows& rows);
  Cursor<AclEntry> scan() const;
  static bool newer(const AclEntry& a, const AclEntry& b) { return place_of(a) < place_of(b); }

 private:
  struct Place {
    const Subject* subject;
    const std::string* topic;
    AclRow row;
    bool operator<(const Place& other) const;
  };
  static Place place_of(const AclEntry& rule) {
    return {&rule.first.subject, &rule.first.topic, rule.second};
  }

  std::set<Place> places_;
};

}  // namespace meshmq::node
