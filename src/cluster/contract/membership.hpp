#pragma once
// One node's record of the cluster membership, and its persistent form.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "base/strong_id.hpp"
#include "cluster/contract/hlc.hpp"

namespace meshmq::cluster {

/// Drawn at random by the node that founds a cluster; a lone node is a cluster of its own.
using ClusterId = StrongId<struct ClusterIdTag, std::uint64_t>;

enum class MemberStatus : std::uint8_t {
  removed = 0,  ///< by an operator, or it left; stays out until it is joined again
  member = 1,
  cleaned = 2,  ///< unreachable for cluster.autoclean; a member again as soon as it reconnects
};

/// One node's membership status. A former member stays as a tombstone, so that its return is recognized.
struct MemberRecord {
  MemberStatus status = MemberStatus::removed;
  /// Incremented by every join. Records of an earlier term are obsolete.
  std::uint32_t term = 1;
  Stamp stamp{};

  /// Suffix of the stamp's writer after a graceful shutdown. Earlier versions store and forward it.
  static constexpr std::string_view stopped_mark = " (stopped)";
  /// The same for a node that has no session left.
  static constexpr std::string_view empty_mark = " (empty) (stopped)";
  /// The suffix for the former name of a renamed node, whose vote has passed to its new name.
  static constexpr std::string_view renamed_mark = " (renamed)";

  bool is_member() const { return status == MemberStatus::member; }
  bool was_stopped() const { return stamp.writer.ends_with(stopped_mark); }
  bool was_renamed() const { return stamp.writer.ends_with(renamed_mark); }
  friend bool operator==(const MemberRecord&, const MemberRecord&) = default;
};
using MemberRecords = std::map<std::string, MemberRecord>;
/// The feature bits that nodes last announced.
using MemberFeatures = std::map<std::string, std::uint64_t>;
/// Decides between two records of one node: the later term wins; within a term a removal, which only a join
/// undoes; otherwise the later stamp.
bool supersedes(const MemberRecord& a, const MemberRecord& b);

/// Records merge row by row, so nodes converge in whatever order they exchange them. Thread rule: one owner.
/// Limit: remembers the last `left_max` clusters that it left.
class Membership {
 public:
  static constexpr std::size_t left_max = 16;

  Membership(std::string self, ClusterId id) : self_(std::move(self)), id_(id) {
    records_[self_] = {.status = MemberStatus::member};
  }

  ClusterId id() const { return id_; }
  const std::string& self() const { return self_; }
  const MemberRecords& records() const { return records_; }
  bool is_member(std::string_view node) const;
  bool is_cleaned(std::string_view node) const;
  bool is_removed(std::string_view node) const;
  /// Whether there is no other member.
  bool alone() const;
  /// All members except this node, sorted.
  std::vector<std::string> others() const;
  /// The autocleaned nodes, sorted.
  std::vector<std::string> cleaned() const;
  /// Nodes autocleaned without a graceful shutdown: crashed, or on the other side of a partition. Sorted.
  std::vector<std::string> missing() const;
  bool was_stopped(const std::string& node) const;

  // --- changes to one node's record; the stamp must be later than the record's
  /// Starts a new term.
  void join(const std::string& node, Stamp stamp);
  void remove(const std::string& node, Stamp stamp);
  void clean(const std::string& node, Stamp stamp);
  /// Restores an autocleaned node that has reconnected.
  void revive(const std::string& node, Stamp stamp);
  /// Records that this node is shutting down gracefully, or is running again.
  void set_stopped(bool stopped, Stamp stamp);
  void set_stopped_empty(Stamp stamp);
  /// Takes the vote from a former name of this node. Any change of its record that is not known here
  /// prevails.
  void set_renamed(const std::string& former);
  /// Returns true if anything changed.
  bool merge(const MemberRecords& records);

  /// This node became part of another cluster.
  void adopt(ClusterId id, const MemberRecords& records);
  /// This node left or was removed at `when`. It founds a new cluster and remembers the old one. `sent_away`:
  /// an operator requested it.
  void stand_alone(ClusterId fresh, Stamp when, bool sent_away);
  struct LeftCluster {
    Stamp when;
    std::uint32_t term = 0;  ///< this node's term in that cluster when it left

    friend bool operator==(const LeftCluster&, const LeftCluster&) = default;
  };
  /// nullptr if this node does not remember leaving that cluster.
  const LeftCluster* left(ClusterId id) const;

  /// Whether an operator removed this node from `id` and has not rejoined it.
  bool removed_from(ClusterId id) const { return removed_from_.contains(id); }
  /// Whether an operator removed this node and no join has been requested since. Discovery skips such a node.
  bool stays_out() const { return stays_out_; }
  void set_stays_out(bool stays_out) {
    stays_out_ = stays_out;
    was_removed_ = false;
  }
  /// Whether it stays out because it was removed from another node, and no local operator has acted since.
  bool was_removed() const { return was_removed_; }
  void set_was_removed() { stays_out_ = was_removed_ = true; }

  const MemberFeatures& features() const { return features_; }
  /// Returns true if that is news.
  bool set_features(const std::string& node, std::uint64_t bits);
  void forget_features() { features_.clear(); }

  /// The persistent form. Restoring fails if it is damaged or belongs to another node name. Versions before
  /// 0.4 can restore it only without features.
  std::string image() const;
  static Result<Membership> restore(std::string_view image, const std::string& self);

  friend bool operator==(const Membership&, const Membership&) = default;

 private:
  void set(const std::string& node, MemberStatus status, std::uint32_t term, Stamp stamp);

  std::string self_;
  ClusterId id_;
  MemberRecords records_;
  MemberFeatures features_;
  std::map<ClusterId, LeftCluster> left_;
  std::set<ClusterId> removed_from_;  ///< among those in left_
  bool stays_out_ = false;
  bool was_removed_ = false;
};

}  // namespace meshmq::cluster
