// Sparkplug B payloads: what is decoded can be encoded without loss, and read as a birth.

#include "fuzz.hpp"
#include "rule/functions/sparkplug_births.hpp"
#include "rule/functions/sparkplug_codec.hpp"

namespace meshmq::fuzz {
namespace {

void run(std::string_view bytes) {
  constexpr auto form = rule::SparkplugBytes::base64;
  rule::SparkplugBirths births(4096);
  const std::size_t forgotten =
      births.observe(*mqtt::Message::make({.topic = "spBv1.0/g/NBIRTH/n", .payload = bytes}));
  rule::Workspace work;
  const rule::Value decoded = rule::decode_sparkplug(bytes, form, work);
  if (work.failed()) return;
  FUZZ_CHECK((forgotten == 0) ==
             (births.find(*mqtt::Message::make({.topic = "spBv1.0/g/NDATA/n"})) != nullptr));
  const std::string encoded = rule::encode_sparkplug(decoded, form, work);
  FUZZ_CHECK(rule::decode_sparkplug(encoded, form, work) == decoded && !work.failed());
}

}  // namespace
}  // namespace meshmq::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  meshmq::fuzz::run(meshmq::fuzz::ExactCopy(meshmq::fuzz::Input(data, size).rest()).bytes());
  return 0;
}
