// Tokens, their claims and sets of keys: nothing is signed without the secret, nothing expired is allowed.

#include "access/jwt_token.hpp"
#include "fuzz.hpp"
#include "sasl/base64.hpp"
#include "sasl/digest.hpp"

namespace meshmq::fuzz {
namespace {

constexpr WallMillis now = 1'000'000;

void run_text(std::string_view text) {
  const auto token = access::JwtToken::parse(ExactCopy(text).bytes());
  if (!token) return;
  FUZZ_CHECK(!token->is_signed_by({.secret = "secret"}));
  FUZZ_CHECK(!token->is_signed_by({}));
}

/// The fuzzer is the issuer here, because it would guess neither base64 nor a signature.
void run_signed(std::string_view header, std::string_view claims) {
  const std::string text = sasl::to_base64(header) + "." + sasl::to_base64(claims);
  run_text(text + ".");
  const auto token =
      access::JwtToken::parse(text + "." + sasl::to_base64(sasl::hmac(sasl::Digest::sha256, "secret", text)));
  if (!token) return;
  FUZZ_CHECK(token->claims == claims);
  FUZZ_CHECK(token->is_signed_by({.secret = "secret"}) ==
             (token->algorithm == "HS256" && !token->has_extensions));
  const access::JwtPolicy policy{.expected = {{"aud", "mqtt"}, {"sub", "%u"}}};
  const node::AuthAnswer answer = policy.judge(ExactCopy(claims).bytes(), {.username = "ann"}, now);
  if (answer.decision != node::AuthAnswer::Decision::allow) return;
  FUZZ_CHECK(!answer.until || *answer.until > now);
  FUZZ_CHECK(policy.judge(claims, {.username = "bob"}, now).decision == node::AuthAnswer::Decision::deny);
}

void run_keys(std::string_view signature, std::string_view json) {
  const auto keys = access::read_key_set(ExactCopy(json).bytes());
  if (!keys) return;
  for (const access::JwtKey& key : *keys) {
    (void)key.verifies(key.algorithm, "text", signature);
    FUZZ_CHECK(!key.verifies("none", "text", signature));
  }
}

void run(Input input) {
  const std::size_t what = input.below(3);
  if (what == 0) return run_text(input.rest());
  const std::string_view first = input.text();
  what == 1 ? run_signed(first, input.rest()) : run_keys(first, input.rest());
}

}  // namespace
}  // namespace meshmq::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  meshmq::fuzz::run(meshmq::fuzz::Input(data, size));
  return 0;
}
