// Configurations of mosquitto, EMQ X 4 and EMQX 5. The first byte selects the broker. A zero byte separates
// its main file from the text of every file that the main one names.

#include <algorithm>
#include <string>

#include "config/emqx5/translate.hpp"
#include "config/translate/translation.hpp"
#include "fuzz.hpp"

namespace meshmq::fuzz {
namespace {

constexpr const char* main_path = "/fuzz/main.conf";

config::ReadText reader_of(std::string_view files) {
  const std::string_view main = files.substr(0, files.find('\0'));
  const std::string_view other = files.substr(std::min(main.size() + 1, files.size()));
  // Without a limit, files that include each other take exponential time.
  return [main, other, reads_left = 32](const std::string& path) mutable -> Result<std::string> {
    const std::string_view text = path == main_path ? main : other;
    if (text.empty() || --reads_left < 0) return fail(Errc::not_found, path + " does not exist");
    return std::string(text);
  };
}

/// An empty file would start a node that accepts anonymous clients.
void check(const config::Translation& translation) {
  FUZZ_CHECK(!translation.text.empty());
  for (const std::string& error : translation.errors) FUZZ_CHECK(!error.empty());
}

void run_emqx5(std::string_view files) {
  const config::emqx5::Host host{.read = reader_of(files),
                                 .exists = [](const std::string& path) { return path == main_path; },
                                 .name = [] { return "host"; },
                                 .address = [] { return "127.0.0.1"; }};
  const auto deployment = config::emqx5::find_deployment(main_path, host);
  if (!deployment) return;
  FUZZ_CHECK(deployment->has_value());
  const config::emqx5::Translated translated = translate(**deployment, host);
  for (const config::Setting& setting : translated.settings) FUZZ_CHECK(!setting.key.empty());
}

void run(Input input) {
  const std::size_t format = input.below(3);
  const std::string_view files = input.rest();
  if (format == 2) return run_emqx5(files);
  if (format == 1) return check(config::translate_emqx(main_path, reader_of(files)));
  // This option would list a real directory.
  if (files.find("include_dir") != std::string_view::npos) return;
  check(config::translate_mosquitto(main_path, reader_of(files)));
}

}  // namespace
}  // namespace meshmq::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  meshmq::fuzz::run(meshmq::fuzz::Input(data, size));
  return 0;
}
