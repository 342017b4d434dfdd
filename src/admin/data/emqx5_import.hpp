#pragma once
// Applies an EMQX 5 export to the cluster.

#include <functional>
#include <string_view>

#include "admin/data/backup.hpp"

namespace meshmq::admin {

/// As import_data(). Changes nothing if the archive is damaged, or if its users would have more rights than
/// they had because its settings cannot be applied. `{"settings": false}` in `overrides` leaves those out.
void import_emqx5(Context& context, std::string archive, Now now,
                  std::function<void(const Result<ImportReport>&)> done, std::string_view overrides,
                  ImportMode mode);

}  // namespace meshmq::admin
