// Responses of hook servers: whatever is accepted is safe to match and to publish.

#include "exhook/responses.hpp"
#include "fuzz.hpp"
#include "protobuf/reader.hpp"
#include "protobuf/writer.hpp"
#include "topic/filter.hpp"
#include "topic/system_topic.hpp"

namespace meshmq::fuzz {
namespace {

void run(std::string_view bytes) {
  for (const auto& [hook, filters] : exhook::decode_loaded(bytes).value_or(exhook::Registration())) {
    FUZZ_CHECK(exhook::is_about_message(hook) || filters.empty());
    for (const std::string& filter : filters) FUZZ_CHECK(topic::is_valid_filter(filter));
  }
  const auto value = exhook::decode_value(bytes);
  if (value && value->message && value->message->is_valid) {
    const exhook::ReturnedMessage& message = *value->message;
    FUZZ_CHECK(!value->result && message.qos <= mqtt::QoS::exactly_once);
    FUZZ_CHECK(!message.topic.empty() && !topic::is_system(message.topic));
    FUZZ_CHECK(message.topic.find_first_of(std::string_view("+#\0", 3)) == std::string_view::npos);
  }
  const std::string written = protobuf::Writer().text(1, bytes).take();
  const auto field = protobuf::Reader(written).next();
  FUZZ_CHECK(field && protobuf::is_utf8(field->bytes));
}

}  // namespace
}  // namespace meshmq::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  meshmq::fuzz::run(meshmq::fuzz::ExactCopy(meshmq::fuzz::Input(data, size).rest()).bytes());
  return 0;
}
