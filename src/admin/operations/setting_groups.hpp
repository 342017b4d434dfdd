#pragma once
// Changes to whole listeners, backends and hook servers, and to the ACL file.

#include <string>

#include "admin/context/context.hpp"

namespace meshmq::admin {

/// These return the values for change_cluster_config(), or Errc::not_found if no key of the group is set.
Result<ConfigValues> group_switch(const Context& context, const std::string& group, bool enable);
/// A group that this node's own configuration has keys of is only disabled.
Result<ConfigValues> group_deletion(Context& context, const std::string& group);
Result<ConfigValues> acl_file_replacement(std::string_view text);

/// Validates the changes on all nodes, and then contacts the group's server from this one.
void test_group(Context& context, const GroupTest& request, Now now,
                const std::function<void(const Result<std::string>&)>& done);

/// Sets the values on all nodes, without the groups that a node refuses.
void apply_usable_groups(Context& context, const ConfigValues& values, Now now, const ConfigChanged& done);

}  // namespace meshmq::admin
