#include "server/disk/membership_file.hpp"

#include "cluster/contract/membership.hpp"
#include "net/io/clock.hpp"
#include "server/disk/former_name.hpp"

namespace meshmq::server {

namespace {

/// Empty if the image is not that of `node`.
std::string image_without_features(const std::string& image, const std::string& node) {
  auto membership = cluster::Membership::restore(image, node);
  if (!membership) return {};
  membership->forget_features();
  return membership->image();
}

}  // namespace

/// If the two files disagree, an earlier version has run since, and the members may have been downgraded too.
Result<std::string> MembershipFile::load(const std::string& node) const {
  auto image = data_.read(name_for(node));
  if (!image || image->empty()) return image;
  const std::string whole = data_.read(features_file).value_or("");
  return image_without_features(whole, node) == *image ? whole : *image;
}

Result<void> MembershipFile::save(const std::string& image) const {
  const std::string plain = image_without_features(image, node_);
  if (data_.read(name_for(node_)).value_or("") != plain) {
    if (auto saved = data_.replace(name_for(node_), plain, 0640); !saved) return saved;
  }
  if (plain != image) return data_.replace(features_file, image, 0640);
  data_.remove(features_file);
  return {};
}

Result<std::string> MembershipFile::read(const std::string& former) const {
  if (!former.empty()) return adopt(former);
  auto image = load(node_);
  if (!image || image->empty() || cluster::Membership::restore(*image, node_)) return image;
  // The core reports the damage and starts afresh; a copy is saved for inspection.
  if (auto kept = data_.replace(name_for(node_) + ".damaged", *image, 0640); !kept)
    return tl::unexpected<Error>(kept.error());
  return image;
}

/// Durable before the data change their owner.
Result<std::string> MembershipFile::adopt(const std::string& former) const {
  auto image = load(former);
  if (!image) return image;
  std::string renamed = renamed_membership(*image, former, node_, net::read_clock().wall);
  if (renamed.empty()) return renamed;
  if (auto saved = save(renamed); !saved) return tl::unexpected<Error>(saved.error());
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
  if (const auto saved = save(image); !saved)
    log_.critical("Cannot save the cluster membership: {}", saved.error().message);
}

}  // namespace meshmq::server
