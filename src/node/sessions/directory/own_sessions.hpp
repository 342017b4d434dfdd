#pragma once
// The sessions of this node, as its control thread knows them.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/packed_map.hpp"
#include "cluster/replication/client_rows.hpp"

namespace meshmq::node {

struct OwnSession {
  cluster::RowStamp stamp;
  /// The time of the last clean start: older sessions of this client id are void.
  std::uint64_t void_before = 0;
  /// A tombstone: the session has ended, but another node still has one that it voided.
  bool over = false;
  std::string client_id;
};

/// Returns copies: a change takes effect with put(). Thread rule: one owner.
class OwnSessions {
 public:
  std::optional<OwnSession> find(cluster::ClientKey key) const {
    const std::string_view value = sessions_.find(as_packed(key));
    return value.empty() ? std::nullopt : std::optional(unpack(value));
  }
  void put(cluster::ClientKey key, const OwnSession& own) {
    scratch_.assign(as_packed(own.stamp)).append(as_packed(own.void_before)).append(as_packed(own.over));
    sessions_.set(as_packed(key), scratch_.append(own.client_id));
  }
  std::size_t size() const { return sessions_.size(); }
  void erase(cluster::ClientKey key) { sessions_.set(as_packed(key), {}); }
  template <class Visit>
  void for_each(Visit&& visit) const {
    sessions_.for_each([&](std::string_view, std::string_view value) { visit(unpack(value)); });
  }

 private:
  static OwnSession unpack(std::string_view value) {
    return {take_packed<cluster::RowStamp>(value), take_packed<std::uint64_t>(value),
            take_packed<bool>(value), std::string(value)};
  }

  PackedMap sessions_;
  std::string scratch_;
};

}  // namespace meshmq::node
