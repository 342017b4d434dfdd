// JSON, Base64, hexadecimal, digests and compression.

#include <openssl/err.h>
#include <openssl/evp.h>

#include <algorithm>
#include <string>

#include "base/scan.hpp"
#include "compression/compression.hpp"
#include "json/json.hpp"
#include "rule/functions/library.hpp"
#include "sasl/base64.hpp"

namespace meshmq::rule::functions {
namespace {

Value json_decode(const Call& c) {
  return c.args[0].is_text() ? c.work.decode(c.text(0), c.name) : c.stop("argument 1 must be a string");
}

Value base64_decode(const Call& c) {
  std::string text(c.text(0));
  std::erase_if(text, [](char byte) { return byte == ' ' || byte == '\t' || byte == '\r' || byte == '\n'; });
  const auto bytes = sasl::from_base64(text);
  return bytes ? c.work.text(*bytes) : c.stop("the string is not Base64");
}

Value hex_text(const Call& c, std::string_view prefix) {
  if (!c.work.has_room(c.text(0).size() * 2)) return {};
  return c.work.text(std::string(prefix).append(to_hex(c.text(0), true)));
}

/// An odd number of digits has a 0 before it.
Value hex_bytes(const Call& c) {
  if (!c.text(0).starts_with(c.text(1))) return c.stop("the string does not start with the prefix");
  const std::string_view digits = c.text(0).substr(c.text(1).size());
  std::string bytes((digits.size() + 1) / 2, '\0');
  for (std::size_t i = 0; i < digits.size(); ++i) {
    const int digit = hex_digit_value(digits[i]);
    if (digit < 0) return c.stop("the string is not hexadecimal");
    char& byte = bytes[(i + digits.size() % 2) / 2];
    byte = static_cast<char>(byte << 4 | digit);
  }
  return c.work.text(bytes);
}

/// Of the last argument.
Value digest(const Call& c, const EVP_MD* algorithm) {
  const std::string_view data = c.args.back().text();
  unsigned char bytes[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  if (EVP_Digest(data.data(), data.size(), bytes, &size, algorithm, nullptr) != 1) {
    ERR_clear_error();  // TLS on this thread would take it for its own
    return c.stop("OpenSSL does not provide this algorithm");
  }
  return c.work.text(to_hex({reinterpret_cast<const char*>(bytes), size}, false));
}

Value named_digest(const Call& c) {
  constexpr const EVP_MD* (*algorithms[])() = {
      EVP_md5,      EVP_sha1,     EVP_sha1,     EVP_sha224,   EVP_sha256,     EVP_sha384,     EVP_sha512,
      EVP_sha3_224, EVP_sha3_256, EVP_sha3_384, EVP_sha3_512, EVP_blake2b512, EVP_blake2s256, EVP_ripemd160};
  return digest(
      c, algorithms[c.choice(0, {"md5", "sha", "sha1", "sha224", "sha256", "sha384", "sha512", "sha3_224",
                                 "sha3_256", "sha3_384", "sha3_512", "blake2b", "blake2s", "ripemd160"})]());
}

Value compressed(const Call& c, compression::Format format) {
  constexpr std::size_t setup_steps = 500;
  if (!c.work.spend(setup_steps + c.text(0).size() / 4)) return {};
  const Result<std::string> out = compression::compress(c.text(0), format);
  return out ? c.work.text(*out) : c.stop(out.error().message);
}

Value decompressed(const Call& c, compression::Format format) {
  return inflated_text(c, c.text(0), format);
}

constexpr Function encoding_table[] = {
    {"json_decode", "x", json_decode},
    {"json_encode", "x",
     [](const Call& c) { return c.work.weigh(c.args[0]) ? c.work.text(json::to_json(c.args[0])) : Value(); }},
    {"base64_encode", "s", [](const Call& c) { return c.work.text(sasl::to_base64(c.text(0))); }},
    {"base64_decode", "s", base64_decode},
    {"bin2hexstr", "s|s", [](const Call& c) { return hex_text(c, c.text(1)); }},
    {"sqlserver_bin2hexstr", "s", [](const Call& c) { return hex_text(c, "0x"); }},
    {"hexstr2bin", "s|s", hex_bytes},
    {"md5", "s", [](const Call& c) { return digest(c, EVP_md5()); }},
    {"sha", "s", [](const Call& c) { return digest(c, EVP_sha1()); }},
    {"sha256", "s", [](const Call& c) { return digest(c, EVP_sha256()); }},
    {"hash", "ss", named_digest},
    {"gzip", "s", [](const Call& c) { return compressed(c, compression::Format::gzip); }},
    {"gunzip", "s", [](const Call& c) { return decompressed(c, compression::Format::gzip); }},
    {"zip", "s", [](const Call& c) { return compressed(c, compression::Format::raw); }},
    {"unzip", "s", [](const Call& c) { return decompressed(c, compression::Format::raw); }},
    {"zip_compress", "s", [](const Call& c) { return compressed(c, compression::Format::zlib); }},
    {"zip_uncompress", "s", [](const Call& c) { return decompressed(c, compression::Format::zlib); }},
};

}  // namespace

Value inflated_text(const Call& c, std::string_view bytes, compression::Format format) {
  std::size_t inflated = 0;
  const Result<std::string> out =
      compression::decompress(bytes, format, limits::decompressed_bytes, &inflated);
  if (std::size_t* largest = c.environment.inflated_bytes) *largest = std::max(*largest, inflated);
  if (out) return c.work.text(*out);
  if (out.error().code != Errc::limit_exceeded) return c.stop(out.error().message);
  return c.work.stop_at_limit("the decompressed data", limits::decompressed_bytes >> 20, "MiB");
}

Table encoding_functions() {
  return encoding_table;
}

}  // namespace meshmq::rule::functions
