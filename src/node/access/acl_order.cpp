#include "node/access/acl_order.hpp"

#include <optional>
#include <tuple>

namespace meshmq::node {

bool AclOrder::Place::operator<(const Place& other) const {
  if (row.created_at != other.row.created_at) return row.created_at > other.row.created_at;
  return std::tie(*subject, *topic, row.action) < std::tie(*other.subject, *other.topic, other.row.action);
}

void AclOrder::add(const Subject& subject, const std::string& topic, const AclRows& rows) {
  for (const AclRow& row : rows.all()) places_.insert({&subject, &topic, row});
}

void AclOrder::remove(const Subject& subject, const std::string& topic, const AclRows& rows) {
  for (const AclRow& row : rows.all()) places_.erase({&subject, &topic, row});
}

Cursor<AclEntry> AclOrder::scan() const {
  return {
      [this, last = std::optional<AclEntry>()](Budget& budget, const Cursor<AclEntry>::Visit& visit) mutable {
        auto it = last ? places_.upper_bound(place_of(*last)) : places_.begin();
        for (; it != places_.end() && !budget.exhausted(); ++it) {
          budget.spend(1, it->subject->name.size() + it->topic->size());
          visit(last.emplace(AclKey{*it->subject, *it->topic}, it->row));
        }
        return it == places_.end();
      },
      places_.size()};
}

}  // namespace meshmq::node
