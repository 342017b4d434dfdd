// EMQX 5's export: the input is read as an archive, and as each kind of table, which no checksum protects.

#include "admin/data/emqx5_export.hpp"

#include "fuzz.hpp"

namespace meshmq::fuzz {
namespace {

void run(Input input) {
  const ExactCopy copy(input.rest());
  auto data = admin::read_emqx5_export(copy.bytes(), 1 << 20).value_or(admin::Emqx5Export());
  for (const char* table :
       {"emqx_authn_mnesia", "emqx_acl", "emqx_banned", "emqx_app", "emqx_admin", "emqx_retainer_message"}) {
    if (!admin::read_emqx5_table(table, copy.bytes(), data)) break;
  }
  // Other nodes must be able to read what is imported.
  for (const mqtt::MessagePtr& message : data.retained) {
    std::string bytes;
    message->encode(bytes);
    FUZZ_CHECK(mqtt::Message::decode(bytes).has_value());
  }
  for (const auto& user : data.users) FUZZ_CHECK(!user.name.empty() && user.name.size() <= 0xFFFF);
}

}  // namespace
}  // namespace meshmq::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  meshmq::fuzz::run(meshmq::fuzz::Input(data, size));
  return 0;
}
