#pragma once
// A destination that writes by HTTP requests: their order and concurrency, and what a status means.

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/json.hpp"
#include "http/message.hpp"
#include "sinks/destination.hpp"

namespace meshmq::sinks {

inline std::string_view field_of(const rule::Record& record, std::size_t index) {
  return record.fields[index].value_or("");
}

/// How records become requests.
class HttpProtocol {
 public:
  using Records = std::span<const rule::Record* const>;

  virtual ~HttpProtocol() = default;
  /// Whether it has the fields that the other calls expect.
  virtual bool understands(const rule::Record& record) const = 0;
  /// Appends what records have in common that can share a request; nothing if this one needs its own.
  virtual void append_group(std::string& out, const rule::Record& record) const = 0;
  /// The target is relative to the resource's URL.
  virtual http::Request request(Records records) const = 0;
  /// For the dead-letter message, without secrets.
  virtual Json describe(const rule::Record& record) const = 0;
  /// Whether the record's own values are part of its URL, so that a 404 is about this record.
  virtual bool has_own_url(const rule::Record& /*record*/) const { return false; }
  /// Whether an error is about the resource's settings, although its status would reject a record.
  virtual bool blames_settings(const http::Response& /*response*/) const { return false; }
  /// Whether an error means overload, although its status does not say so.
  virtual bool is_overloaded(const http::Response& /*response*/) const { return false; }
  /// Whether records may be regrouped between attempts, to send those of failing clients apart.
  virtual bool may_regroup() const { return false; }
  /// Whether an error states that each of these records is bad, and not just one of them.
  virtual bool rejects_all(Records /*records*/, const http::Response& /*response*/) const { return false; }
  /// The positions of the records that an error names, in ascending order. Each is then sent alone.
  virtual std::vector<std::size_t> named_in(Records /*records*/, const http::Response& /*response*/) const {
    return {};
  }
  /// A request that writes nothing. Without one, a health check only connects.
  virtual std::optional<http::Request> probe() const { return std::nullopt; }
};

/// For a config with rule::http_params().
Result<DestinationPtr> make_http_destination(const Setup& setup,
                                             std::unique_ptr<const HttpProtocol> protocol);

}  // namespace meshmq::sinks
