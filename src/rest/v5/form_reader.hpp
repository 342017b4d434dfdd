#pragma once
// Reads a form with one file [RFC 7578] piece by piece.

#include <string>
#include <string_view>

#include "base/result.hpp"

namespace meshmq::rest::v5 {

class FormReader {
 public:
  /// The next bytes of the file, which may be none yet. An empty `piece` is the end of the form.
  Result<std::string> read(std::string_view piece);
  /// Known once bytes have been returned, or the form has ended.
  const std::string& filename() const { return filename_; }

 private:
  /// False: they are not complete, or name no file.
  bool read_headers();

  std::string pending_;
  std::string delimiter_;
  std::string filename_;
};

}  // namespace meshmq::rest::v5
