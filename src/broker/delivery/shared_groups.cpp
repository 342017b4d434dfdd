#include "broker/delivery/shared_groups.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"

namespace meshmq::broker {

SharedGroups::~SharedGroups() {
  groups_.for_each([](const SharedGroup* group) { delete group; });
}

SharedGroup* SharedGroups::find(std::string_view name) {
  const auto* slot =
      groups_.find(key_of(name), [name](const SharedGroup* group) { return group->name->text() == name; });
  return slot == nullptr ? nullptr : slot->payload;
}

GroupWeight SharedGroups::drop_if_empty(SharedGroup& group) {
  const GroupWeight weight = group.weight();
  if (weight.total != 0) return weight;
  groups_.erase(
      *groups_.find(key_of(group.name->text()), [&](const SharedGroup* one) { return one == &group; }));
  delete &group;
  return weight;
}

/// Searches the shorter of the two lists.
std::uint32_t* SharedGroups::index_in(const Session& session, const SharedGroup& group) {
  if (!session.shared) return nullptr;
  if (group.members.size() < session.shared->size()) {
    const auto member = std::ranges::find(group.members, &session, &GroupMember::session);
    return member == group.members.end() ? nullptr : &(*session.shared)[member->position].index;
  }
  const auto it = std::find_if(session.shared->begin(), session.shared->end(),
                               [&](const SharedRef& ref) { return ref.group == &group; });
  return it == session.shared->end() ? nullptr : &it->index;
}

bool SharedGroups::contains(const Session& session, std::string_view name) {
  const SharedGroup* group = find(name);
  return group != nullptr && index_in(session, *group) != nullptr;
}

SharedGroups::Joined SharedGroups::join(Session& session, std::string_view name,
                                        SubscriptionOptions options) {
  SharedGroup* found = find(name);
  if (found == nullptr) {
    found = groups_.insert(key_of(name)).payload = new SharedGroup();
    found->name = GroupName::make(name);
  }
  SharedGroup& group = *found;
  if (const std::uint32_t* index = index_in(session, group)) {
    group.members[*index].options = options;
    return {group, false};
  }
  if (!session.shared) session.shared = std::make_unique<std::vector<SharedRef>>();
  const auto position = static_cast<std::uint32_t>(session.shared->size());
  const auto index = static_cast<std::uint32_t>(group.members.size());
  session.shared->push_back({&group, index});
  group.members.push_back({&session, options, position, ++group.last_id});
  ++size_;
  if (session.listed) ++listed_balance_;
  move(group, index, session.online);
  return {group, true};
}

std::optional<GroupWeight> SharedGroups::leave(Session& session, std::string_view name) {
  SharedGroup* found = find(name);
  std::uint32_t* index = found == nullptr ? nullptr : index_in(session, *found);
  if (index == nullptr) return std::nullopt;
  SharedGroup& group = *found;
  move(group, *index, false);
  swap(group, *index, static_cast<std::uint32_t>(group.members.size() - 1));
  const std::uint32_t position = group.members.back().position;
  group.members.pop_back();
  const SharedRef last = session.shared->back();
  session.shared->pop_back();
  if (position != session.shared->size()) {
    (*session.shared)[position] = last;
    last.group->members[last.index].position = position;
  }
  if (session.shared->empty()) session.shared.reset();
  --size_;
  if (session.listed) --listed_balance_;
  return drop_if_empty(group);
}

GroupWeight SharedGroups::departed(std::string_view name) {
  SharedGroup* group = find(name);
  MESHMQ_ASSERT(group != nullptr && group->departing != 0, "no member of the group is departing");
  --group->departing;
  return drop_if_empty(*group);
}

void SharedGroups::swap(SharedGroup& group, std::uint32_t a, std::uint32_t b) {
  if (a == b) return;
  std::swap(group.members[a], group.members[b]);
  for (const std::uint32_t i : {a, b}) {
    const GroupMember& member = group.members[i];
    (*member.session->shared)[member.position].index = i;
  }
}

void SharedGroups::move(SharedGroup& group, std::uint32_t index, bool online) {
  const bool is_online = index < group.online;
  if (is_online == online) return;
  if (online) {
    swap(group, index, group.online++);
  } else {
    swap(group, index, --group.online);
  }
}

}  // namespace meshmq::broker
