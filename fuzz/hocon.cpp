// HOCON documents and variables: every mistake is an error with a place, and JSON output reads back the same.

#include <string>

#include "fuzz.hpp"
#include "hocon/reader.hpp"

namespace meshmq::fuzz {
namespace {

void run(Input input) {
  const ExactCopy copy(input.rest());
  FUZZ_CHECK(!hocon::read_variable(copy.bytes(), "variable").is_pending());
  const hocon::File file{"fuzz", std::string(copy.bytes())};
  const auto value = hocon::read(file, [&](const std::string& name, const std::string&) {
    return Result<hocon::File>(name == "self" ? file : hocon::File{"fuzz", name});
  });
  if (!value) {
    FUZZ_CHECK(value.error().message.starts_with("fuzz:"));
    return;
  }
  const std::string json = hocon::to_json(*value);
  const auto again = hocon::read(hocon::File{"json", json});
  // Escapes can make the JSON larger than the limit.
  FUZZ_CHECK(again ? hocon::to_json(*again) == json : again.error().code == Errc::limit_exceeded);
}

}  // namespace
}  // namespace meshmq::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  meshmq::fuzz::run(meshmq::fuzz::Input(data, size));
  return 0;
}
