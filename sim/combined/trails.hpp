#pragma once
// The way of each message through the cluster, as its links and disks show it.

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/contract/store.hpp"
#include "sim/client.hpp"
#include "sim/combined/span.hpp"

namespace meshmq::sim {

struct Trail {
  struct Hop {
    std::string from;
    std::string to;
    std::string group;  ///< the filter of a shared subscription; empty for all others
    Span span;          ///< from sending until the sender has the confirmation
  };
  struct Buffering {
    std::string node;
    std::string target;  ///< a node, or the filter of a shared subscription
    Span span;           ///< from writing its row until erasing it

    bool is_for_any_group() const { return target.starts_with("$*"); }
  };

  std::vector<Hop> hops;
  std::vector<Buffering> bufferings;
};

class Trails {
 public:
  /// A frame on a forwarding link.
  void sent(std::uint64_t link, const std::string& from, const std::string& to, std::string_view frame,
            Micros now);
  void received(std::uint64_t link, std::string_view frame, Micros now);
  void written(const std::string& node, const node::StoreBatch& batch, Micros now);

  const Trail& of(MessageId message) const;

 private:
  struct Place {
    MessageId message = 0;
    std::size_t index = 0;
  };

  std::map<MessageId, Trail> trails_;
  std::map<std::uint64_t, std::multimap<std::uint64_t, Place>> unconfirmed_;  ///< by link and sequence number
  std::map<std::pair<std::string, std::string>, Place> rows_;                 ///< by node and key
};

}  // namespace meshmq::sim
