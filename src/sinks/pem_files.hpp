#pragma once
// Certificates and keys that a resource's config holds as text, for libraries that only read files.

#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace meshmq::sinks {

/// The files are in memory, and exist as long as this object.
class PemFiles {
 public:
  PemFiles() = default;
  PemFiles(const PemFiles&) = delete;
  PemFiles& operator=(const PemFiles&) = delete;
  ~PemFiles();

  /// The path of a new file with this content.
  Result<std::string> add(std::string_view text);

 private:
  std::vector<int> descriptors_;
};

}  // namespace meshmq::sinks
