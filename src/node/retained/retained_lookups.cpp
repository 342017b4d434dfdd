#include "node/retained/retained_lookups.hpp"

#include "topic/shared_filter.hpp"

namespace meshmq::node {

RetainedLookups::RetainedLookups(RetainedStore& store, Jobs& jobs, Reply reply,
                                 std::function<bool()> lacks_memory, Logger log)
    : store_(store),
      jobs_(jobs),
      reply_(std::move(reply)),
      lacks_memory_(std::move(lacks_memory)),
      log_(log) {
  store.on_replace = [this](const mqtt::Message& message) {
    if (held_ != 0) replaced_[&message] = ++replacements_;
  };
}

std::size_t RetainedLookups::look_up(SubscribeRequest request, Now now) {
  const Key key{request.worker, request.connection};
  Client& client = clients_.at(key);
  --client.expected;
  client.lookups.push_back({std::move(request)});
  Budget budget(immediate_units);
  if (client.lookups.size() == 1 && !serve(key, budget, now)) schedule(key);
  return immediate_units - budget.left();
}

void RetainedLookups::abandon(const SubscriberGone& gone, Now now) {
  const auto it = clients_.find({gone.worker, gone.connection});
  if (it == clients_.end()) return;
  it->second.gone = true;
  Budget none(0);
  serve(it->first, none, now);
}

void RetainedLookups::schedule(Key key) {
  jobs_.start("retained messages for SUBSCRIBE",
              [this, key](Budget& budget, Now now) { return serve(key, budget, now); });
}

bool RetainedLookups::serve(Key key, Budget& budget, Now now) {
  const auto it = clients_.find(key);
  if (it == clients_.end()) return true;
  Client& client = it->second;
  for (; !client.lookups.empty(); client.lookups.pop_front()) {
    Lookup& lookup = client.lookups.front();
    if (client.gone) {
      for (auto& messages : std::exchange(lookup.found, {})) jobs_.release(std::move(messages));
    } else if (must_pause(key, lookup)) {
      paused_.push_back(key);
      return true;
    } else if (!advance(lookup, budget, now)) {
      return false;
    }
    finish(key, lookup);
  }
  if (client.expected == 0) clients_.erase(it);
  return true;
}

bool RetainedLookups::must_pause(Key key, const Lookup& lookup) {
  if (lookup.count <= small_result || held_ <= surplus()) return false;
  if (!privileged_) privileged_ = key;
  return *privileged_ != key;
}

bool RetainedLookups::advance(Lookup& lookup, Budget& budget, Now now) {
  const auto take = [&](const mqtt::MessagePtr& message) {
    if (lookup.count++ == 0) lookup.since = replacements_;
    ++held_;
    lookup.found.back().push_back(message);
  };
  while (lookup.cursor || lookup.found.size() < lookup.request.filters.size()) {
    if (!lookup.cursor) open_next_filter(lookup, now);
    if (!lookup.cursor) continue;
    if (budget.exhausted() || !lookup.cursor->advance(budget, take)) return false;
    budget.spend(1);
    lookup.cursor.reset();
  }
  return true;
}

void RetainedLookups::open_next_filter(Lookup& lookup, Now now) const {
  const broker::SubscribeFilter& wanted = lookup.request.filters[lookup.found.size()];
  lookup.found.emplace_back();
  if (!wanted.retained || store_.size() == 0) return;
  if (const std::size_t limit = store_.size() + surplus(); lookup.count > limit) {
    log_.warning(
        "The overlapping filters of a SUBSCRIBE match more than {} retained messages{}: none are sent for "
        "'{}' and the filters after it",
        limit, lacks_memory_() ? " (node.memory_mark is reached)" : "", wanted.filter);
    return lookup.found.resize(lookup.request.filters.size());
  }
  const auto shared = topic::parse_shared(wanted.filter);
  lookup.cursor = store_.scan(shared ? shared->filter : std::string_view(wanted.filter), now.wall);
}

void RetainedLookups::finish(Key key, Lookup& lookup) {
  if (lookup.since != replacements_) refresh(lookup);
  held_ -= lookup.count;
  if (held_ == 0 && !replaced_.empty()) replaced_ = decltype(replaced_)();
  if (privileged_ == key) {
    privileged_.reset();
    for (const Key& other : std::exchange(paused_, {})) schedule(other);
  }
  lookup.found.resize(lookup.request.filters.size());
  reply_(lookup.request, std::move(lookup.found));
}

void RetainedLookups::refresh(Lookup& lookup) const {
  for (std::vector<mqtt::MessagePtr>& messages : lookup.found) {
    for (mqtt::MessagePtr& message : messages) {
      const auto it = replaced_.find(message.get());
      if (it != replaced_.end() && it->second > lookup.since) message = store_.find(message->topic());
    }
    std::erase_if(messages, [](const mqtt::MessagePtr& message) { return !message; });
  }
}

}  // namespace meshmq::node
