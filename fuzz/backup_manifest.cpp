// The manifest of a backup: what is accepted stays inside its directory, and reads back the same.

#include <fmt/format.h>

#include <filesystem>

#include "compression/compression.hpp"
#include "fuzz.hpp"
#include "node/backup/manifest.hpp"

namespace meshmq::fuzz {
namespace {

using node::backup::Manifest;

void check(std::string_view text) {
  const ExactCopy copy(text);
  const auto manifest = Manifest::decode(copy.bytes());
  if (!manifest) return;
  FUZZ_CHECK(Manifest::decode(manifest->encode()) == *manifest);
  for (const node::backup::Part& part : manifest->parts) {
    for (const node::backup::File& file : part.files) {
      const std::filesystem::path path = std::filesystem::path("nodes") / part.node / file.path;
      FUZZ_CHECK(path.is_relative() && path == path.lexically_normal());
    }
  }
}

void run(Input input) {
  const std::string_view text = input.rest();
  check(text);
  // Mutations would rarely pass the checksum.
  check(fmt::format("{}end {:08x}\n", text, compression::crc32_of(text)));
}

}  // namespace
}  // namespace meshmq::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  meshmq::fuzz::run(meshmq::fuzz::Input(data, size));
  return 0;
}
