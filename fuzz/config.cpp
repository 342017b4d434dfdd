// Configuration files and settings from the command line: every mistake is a line, none is a crash.

#include <string>
#include <string_view>
#include <vector>

#include "config/load.hpp"
#include "config/source/source.hpp"
#include "fuzz.hpp"

namespace meshmq::fuzz {
namespace {

void run(Input input) {
  const ExactCopy copy(input.rest());
  const config::Source source = config::parse_file(copy.bytes(), "fuzz.conf");
  for (const std::string& error : source.errors) FUZZ_CHECK(error.starts_with("fuzz.conf:"));
  config::Request request;
  for (const config::Setting& setting : source.settings) {
    FUZZ_CHECK(!setting.key.empty());
    // No input shall make the program read files.
    if (setting.value.find('/') != std::string::npos) continue;
    if (request.arguments.size() < 100) request.arguments.push_back(setting.key + "=" + setting.value);
  }
  const config::Loaded loaded = config::load(request);
  for (const std::string& error : loaded.errors) FUZZ_CHECK(!error.empty());
}

}  // namespace
}  // namespace meshmq::fuzz

/// Weak, because the builds that only replay inputs do not link libFuzzer.
extern "C" [[gnu::weak]] std::size_t LLVMFuzzerMutate(std::uint8_t* data, std::size_t size,
                                                      std::size_t size_max);

/// Mostly changes the last value: a changed key only reaches the slow search for a similar one.
extern "C" std::size_t LLVMFuzzerCustomMutator(std::uint8_t* data, std::size_t size, std::size_t size_max,
                                               unsigned seed) {
  const std::size_t equals = meshmq::fuzz::Input(data, size).rest().rfind('=');
  const bool keeps_keys =
      seed % 16 != 0 && equals != std::string_view::npos && equals + 1 < size && size <= size_max;
  const std::size_t kept = keeps_keys ? equals + 1 : 0;
  return kept + LLVMFuzzerMutate(data + kept, size - kept, size_max - kept);
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  meshmq::fuzz::run(meshmq::fuzz::Input(data, size));
  return 0;
}
