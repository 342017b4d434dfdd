#pragma once
// Who has which copy and what has woken, by the reports of all running nodes.

#include <map>
#include <string>

#include "node/copies/copy_context.hpp"

namespace meshmq::node {

/// Nodes that see each other draw the same conclusions, so nobody has to be elected. Thread rule: one owner.
class CopyCensus {
 public:
  /// The fates of so many journals are kept, the latest ones.
  static constexpr std::size_t fates_max = 256;

  explicit CopyCensus(CopyContext& context) : context_(context) {}

  bool load(ByteReader& r);
  /// Reports of this node count as well.
  void hear(const std::string& node, copy_wire::Report report);
  void peer_down(const std::string& node) { reports_.erase(node); }
  void note(const LogFates& fates, bool any_durable);

  const LogFates& fates() const { return fates_; }
  bool any_durable() const { return any_durable_; }
  const std::map<std::string, copy_wire::Report>& reports() const { return reports_; }
  const copy_wire::Report* report_of(const std::string& node) const;
  bool all_have_reported() const;
  /// The report of the running node that the copy is of, also under a new name.
  const copy_wire::Report* home_of(const CopyInfo& copy) const;

  bool has_woken(const LogPosition& position) const;
  /// The home has begun a later term.
  bool is_outdated(const CopyInfo& copy) const;
  /// The latest term of this node's latest journal has woken.
  bool has_woken(const std::string& home) const;
  /// No running node has a better copy of that journal, or wakes one.
  bool is_best(const CopyInfo& own) const;
  /// A copy of this running node is waking, or may know more than its disk.
  bool is_contested(const std::string& home) const;
  /// Whether `wanted(copy)` holds for a copy on any running node.
  template <class Wanted>
  bool any_copy(Wanted&& wanted) const {
    return std::any_of(reports_.begin(), reports_.end(), [&](const auto& item) {
      return std::any_of(item.second.copies.begin(), item.second.copies.end(), wanted);
    });
  }

 private:
  CopyContext& context_;
  std::map<std::string, copy_wire::Report> reports_;
  LogFates fates_;
  bool any_durable_ = false;
};

}  // namespace meshmq::node
