#include "node/segments/bodies.hpp"

#include <algorithm>
#include <utility>

#include "base/hash.hpp"

namespace meshmq::node::segments {

namespace {

/// The id and the topic come first, so a large payload need not be read.
std::uint64_t hash_of_message(std::string_view message_row) {
  const std::string_view content = invariant_part(message_row);
  return hash_bytes(content.substr(0, 1024), content.size());
}

}  // namespace

Result<void> Bodies::fetch_own(const ReadDisk& disk, std::span<const Location> locations) {
  StoreQuery query{body_area};
  for (const Location location : locations) {
    if (location.segment != 0 && bodies_.try_emplace(location.segment).second)
      query.keys.push_back(body_key(location.segment));
  }
  if (query.keys.empty()) return {};
  std::ranges::sort(query.keys);
  auto page = disk(query);
  if (!page) return tl::unexpected<Error>(page.error());
  for (StoreChange& row : page->rows) {
    Body& body = bodies_[number_of(row.key)];
    body.bytes = std::move(row.value).value_or("");
    body.slots = decode_body(body.bytes);
  }
  return {};
}

Result<void> Bodies::fetch(const ReadDisk& disk, std::span<const Location> locations) {
  if (auto read = fetch_own(disk, locations); !read) return read;
  std::vector<Location> lenders;
  for (const Location location : locations) {
    const Slot* found = slot(location);
    if (found != nullptr && found->lender.segment != 0) lenders.push_back(found->lender);
  }
  return fetch_own(disk, lenders);
}

const Slot* Bodies::slot(Location location) const {
  const auto it = bodies_.find(location.segment);
  if (it == bodies_.end() || location.slot >= it->second.slots.size()) return nullptr;
  return &it->second.slots[location.slot];
}

std::optional<std::string> Bodies::value(Location location) const {
  const Slot* found = slot(location);
  if (found == nullptr) return std::nullopt;
  if (found->lender.segment == 0) return std::string(found->own);
  const Slot* lender = slot(found->lender);
  if (lender == nullptr || lender->own.size() < found->borrowed) return std::nullopt;
  std::string whole;
  whole.reserve(found->own.size() + found->borrowed);
  whole.append(found->own).append(lender->own.substr(lender->own.size() - found->borrowed));
  return whole;
}

void Originals::note(std::string_view message_row, Location location) {
  idle_batches_ = 0;
  if (newer_.size() == generation_rows_) {
    newer_.swap(older_);
    newer_.clear();
  }
  newer_[hash_of_message(message_row)] = location;
}

Location Originals::find(std::string_view message_row) const {
  const std::uint64_t hash = hash_of_message(message_row);
  for (const auto* generation : {&newer_, &older_}) {
    if (const auto it = generation->find(hash); it != generation->end()) return it->second;
  }
  return {};
}

}  // namespace meshmq::node::segments
