#include "admin/data/file_source.hpp"

#include <fmt/format.h>

#include <memory>
#include <utility>

namespace meshmq::admin {

FileSource FileSource::of_text(std::string text) {
  const auto shared = std::make_shared<const std::string>(std::move(text));
  return {"the file", shared->size(), [shared](std::uint64_t offset, std::size_t count) {
            return offset < shared->size() ? shared->substr(offset, count) : std::string();
          }};
}

Result<void> FileSource::check_size(std::size_t bytes_max) const {
  if (size <= bytes_max) return {};
  return fail(Errc::limit_exceeded, fmt::format("{} has {} bytes, more than management.max_import_size ({})",
                                                name, size, bytes_max));
}

Result<std::string> FileSource::read_whole(std::size_t bytes_max) const {
  return check_size(bytes_max).and_then([this] { return read(0, size); });
}

}  // namespace meshmq::admin
