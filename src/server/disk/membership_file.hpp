#pragma once
// The file in which a node stores its cluster membership.

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "base/log.hpp"
#include "base/result.hpp"
#include "server/disk/data_dir.hpp"

namespace meshmq::server {

/// One image for each name that the node has had: with another name it is another node. Thread rule: one
/// owner.
class MembershipFile {
 public:
  MembershipFile(const DataDir& data, std::string node, Logger log)
      : data_(data), node_(std::move(node)), log_(log) {}

  /// Reads the image; empty if there is none. With a `former` name, the node takes over that name's
  /// membership.
  Result<std::string> read(const std::string& former) const;
  /// The other members of the cluster that the node was in as `former`.
  std::vector<std::string> peers_of(const std::string& former) const;
  /// Instead of read(): the node is a copy of `former`, and stays out until an operator decides.
  Result<std::string> detach_from(const std::string& former, std::uint64_t cluster_id) const;
  /// The node of which this one is a copy, while it stays out of the cluster; otherwise empty.
  std::string copy_of() const { return data_.read(copy_note).value_or(""); }
  void forget_copy() const { data_.remove(copy_note); }
  Result<void> save(const std::string& image) const;
  /// As save(), but only logs a failure.
  void replace(const std::string& image) const;
  void remove(const std::string& former) const { data_.remove(name_for(former)); }

 private:
  static constexpr const char* copy_note = "copy-of";
  /// Versions before 0.4 refuse an image with features, so the whole image has a file of its own.
  static constexpr const char* features_file = "member-features";

  static std::string name_for(const std::string& node) { return "membership." + node; }
  Result<std::string> adopt(const std::string& former) const;
  Result<std::string> load(const std::string& node) const;

  const DataDir& data_;
  const std::string node_;
  const Logger log_;
};

}  // namespace meshmq::server
