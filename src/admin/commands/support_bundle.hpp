#pragma once
// Collects what a bug report needs from all nodes, without secrets or payloads.

#include <functional>
#include <string>

#include "admin/context/context.hpp"

namespace meshmq::admin {

struct SupportBundle {
  std::string archive;  ///< .tar.gz
  std::string missing;  ///< a line for each node that is absent or incomplete
};
using BundleDone = std::function<void(const Result<SupportBundle>&)>;

void collect_support_bundle(Context& context, Now now, const BundleDone& done);

}  // namespace meshmq::admin
