#pragma once
// The declared streams of the cluster, and their settings.

#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>

#include "broker/contract/queues/queue_definition.hpp"

namespace meshmq::broker {

/// A stream has a queue's name, filter, retention and limits, and none of its other settings.
using StreamDefinition = QueueDefinition;

StreamDefinition default_stream();
/// Set and list a stream's fields by name. Fields that only queues have are refused or omitted.
Result<void> set_stream_field(StreamDefinition& stream, std::string_view field, std::string_view value);
Result<StreamDefinition> with_stream_fields(StreamDefinition stream, const QueueFields& fields);
QueueFields stream_fields_of(const StreamDefinition& stream);

struct DeclaredStream : StreamDefinition {
  std::string lane{};
};

/// Finds a declared stream by name or lane. Thread rule: immutable once it is shared.
class StreamCatalog {
 public:
  using ByName = std::map<std::string, DeclaredStream, std::less<>>;

  void add(const DeclaredStream& stream);
  const ByName& all() const { return by_name_; }
  const DeclaredStream* find(std::string_view name) const;
  const DeclaredStream* of_lane(std::string_view lane) const;
  /// Records a name that a stream has, or has had.
  void add_used_name(const std::string& name) { used_names_.insert(name); }
  bool is_deleted(std::string_view name) const { return used_names_.contains(name) && find(name) == nullptr; }

 private:
  std::set<std::string, std::less<>> used_names_;
  ByName by_name_;
  std::map<std::string, std::string, std::less<>> names_;  ///< by lane
};
using StreamCatalogPtr = std::shared_ptr<const StreamCatalog>;

}  // namespace meshmq::broker
