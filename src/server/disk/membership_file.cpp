#include "server/disk/membership_file.hpp"

#include "cluster/contract/membership.hpp"
#include "net/io/clock.hpp"
#include "server/disk/former_name.hpp"

namespace meshmq::server {

Result<std::string> MembershipFile::read(const std::string& former) const {
  if (!former.empty()) return adopt(former);
  auto image = data_.read(name_for(node_));
  if (!image || image->empty() || cluster::Membership::restore(*image, node_)) return image;
  // The core reports the damage and starts afresh; a copy is saved for inspection.
  if (auto kept = data_.replace(name_for(node_) + ".damaged", *image, 0640); !kept)
    return tl::unexpected<Error>(kept.error());
  return image;
}

/// Durable before the data change their owner.
Result<std::string> MembershipFile::adopt(const std::string& former) const {
  auto image = data_.read(name_for(former));
  if (!image) return image;
  std::string renamed = renamed_membership(*image, former, node_, net::read_clock().wall);
  if (renamed.empty()) return renamed;
  if (auto saved = data_.replace(name_for(node_), renamed, 0640); !saved)
    return tl::unexpected<Error>(saved.error());
  return renamed;
}

std::vector<std::string> MembershipFile::peers_of(const std::string& former) const {
  const auto before = cluster::Membership::restore(data_.read(name_for(former)).value_or(""), former);
  std::vector<std::string> peers = before ? before->others() : std::vector<std::string>();
  std::erase(peers, node_);
  return peers;
}

Result<std::string> MembershipFile::detach_from(const std::string& former, std::uint64_t cluster_id) const {
  cluster::Membership alone(node_, cluster::ClusterId(cluster_id));
  alone.set_was_removed();
  auto saved = data_.replace(copy_note, former, 0640);
  if (saved) saved = data_.replace(name_for(node_), alone.image(), 0640);
  if (!saved) return tl::unexpected<Error>(saved.error());
  return alone.image();
}

void MembershipFile::replace(const std::string& image) const {
  if (const auto saved = data_.replace(name_for(node_), image, 0640); !saved)
    log_.critical("Cannot save the cluster membership: {}", saved.error().message);
}

}  // namespace meshmq::server
