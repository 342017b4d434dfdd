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
  if (slot == nullptr) return nullptr;
  if (slot->payload->epoch != epoch_) sort(*slot->payload);
  return slot->payload;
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

const SubscriptionOptions* SharedGroups::options_of(const Session& session, std::string_view name) {
  const SharedGroup* group = find(name);
  const std::uint32_t* index = group == nullptr ? nullptr : index_in(session, *group);
  return index == nullptr ? nullptr : &group->members[*index].options;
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
  if (session.listed) ++listed_balance_;
  place(group, index, state_of(session));
  return {group, true};
}

std::optional<GroupWeight> SharedGroups::leave(Session& session, std::string_view name) {
  SharedGroup* found = find(name);
  std::uint32_t* index = found == nullptr ? nullptr : index_in(session, *found);
  if (index == nullptr) return std::nullopt;
  SharedGroup& group = *found;
  place(group, *index, MemberState::absent);
  swap(group, *index, static_cast<std::uint32_t>(group.members.size() - 1));
  const std::uint32_t position = group.members.back().position;
  group.members.pop_back();
  const SharedRef last = session.shared->back();
  session.shared->pop_back();
  if (position != session.shared->size()) {
    (*session.shared)[position] = last;
    last.group->members[last.index].position = position;
  }
  if (session.shared->empty()) {
    session.shared.reset();
    cancel_update(session);
  }
  if (session.listed) --listed_balance_;
  return drop_if_empty(group);
}

void SharedGroups::hand_over(Session& from, Session& to) {
  MESHMQ_ASSERT(!to.shared && !from.listed && !to.listed, "the counts stay as they are");
  to.shared = std::move(from.shared);
  if (!to.shared) return;
  for (const SharedRef& ref : *to.shared) ref.group->members[ref.index].session = &to;
}

void SharedGroups::update_later(Session& session) {
  invalidate();
  cancel_update(session);
  outdated_.push_back({&session, session.shared->size()});
}

void SharedGroups::cancel_update(const Session& session) {
  std::erase_if(outdated_, [&](const Outdated& one) { return one.session == &session; });
}

/// Goes from the last group to the first, because leave() fills a gap with the last.
bool SharedGroups::update_next(const std::function<void(SharedGroup&, const Session&)>& visit) {
  if (outdated_.empty()) return false;
  Outdated& next = outdated_.front();
  const Session& session = *next.session;
  next.left = std::min(next.left, session.shared->size());
  const SharedRef ref = (*session.shared)[--next.left];
  if (next.left == 0) outdated_.pop_front();
  place(*ref.group, ref.index, state_of(session));
  visit(*ref.group, session);
  return true;
}

void SharedGroups::swap(SharedGroup& group, std::uint32_t a, std::uint32_t b) {
  if (a == b) return;
  std::swap(group.members[a], group.members[b]);
  for (const std::uint32_t i : {a, b}) {
    const GroupMember& member = group.members[i];
    (*member.session->shared)[member.position].index = i;
  }
}

SharedGroups::MemberState SharedGroups::state_of(const Session& session) {
  if (session.moving == Moving::leaving || session.moving == Moving::ending) return MemberState::absent;
  return session.online ? MemberState::online : MemberState::offline;
}

void SharedGroups::place(SharedGroup& group, std::uint32_t index, MemberState state) {
  const auto move_to = [&](std::uint32_t target) { swap(group, std::exchange(index, target), target); };
  size_ -= group.present;
  if (index < group.online && state != MemberState::online) move_to(--group.online);
  if (index < group.present && state == MemberState::absent) move_to(--group.present);
  if (index >= group.present && state != MemberState::absent) move_to(group.present++);
  if (index >= group.online && state == MemberState::online) move_to(group.online++);
  size_ += group.present;
}

/// Members that are in order keep their indexes, on which hashed and sticky choices depend.
void SharedGroups::sort(SharedGroup& group) {
  group.epoch = epoch_;
  size_ -= std::exchange(group.present, 0);
  group.online = 0;
  for (std::uint32_t i = 0; i < group.members.size(); ++i)
    place(group, i, state_of(*group.members[i].session));
}

}  // namespace meshmq::broker
