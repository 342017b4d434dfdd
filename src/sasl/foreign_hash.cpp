#include "sasl/foreign_hash.hpp"

#include <crypt.h>
#include <fmt/format.h>
#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/kdf.h>
#include <openssl/provider.h>

#include <algorithm>
#include <charconv>
#include <memory>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "base/text.hpp"
#include "sasl/base64.hpp"
#include "sasl/password_hash.hpp"
#include "sasl/same_secret.hpp"

namespace meshmq::sasl {

namespace {

/// Followed by `scheme$salt$hash`, the last two in base64.
constexpr std::string_view imported_mark = "import$";
constexpr std::size_t imported_bytes_max = 8192;
constexpr unsigned pbkdf2_iterations_max = 10'000'000;
constexpr unsigned pbkdf2_bytes_max = 1024;

struct ForeignScheme {
  enum class Salt : std::uint8_t { none, before, behind };
  std::string function;
  Salt salt = Salt::none;
  unsigned iterations = 0;  ///< not 0: PBKDF2
  unsigned bytes = 0;
};

bool is_among(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

bool is_digest_name(std::string_view word) {
  return is_among(word, {"md5", "sha", "sha224", "sha256", "sha384", "sha512"});
}

std::string openssl_name(const std::string& function) {
  return function == "sha" ? "sha1" : function;
}

/// 0 unless the text is a number up to `max`.
unsigned number_up_to(std::string_view text, unsigned max) {
  unsigned number = 0;
  const bool whole = std::from_chars(text.begin(), text.end(), number).ptr == text.end();
  return whole && number <= max ? number : 0;
}

std::optional<ForeignScheme> parse_scheme(std::string_view text) {
  using Salt = ForeignScheme::Salt;
  if (text.find(' ') != std::string_view::npos) return std::nullopt;
  const std::vector<std::string> words = split_list(text);
  ForeignScheme scheme;
  if (words.size() == 4 && words[0] == "pbkdf2") {
    scheme = {words[1], Salt::before, number_up_to(words[2], pbkdf2_iterations_max),
              number_up_to(words[3], pbkdf2_bytes_max)};
    const bool known = is_digest_name(words[1]) || is_among(words[1], {"md4", "ripemd160"});
    return known && scheme.iterations > 0 && scheme.bytes > 0 ? std::optional(scheme) : std::nullopt;
  }
  if (words.size() == 1) scheme = {words[0]};
  if (words.size() == 2 && words[0] == "salt") scheme = {words[1], Salt::before};
  if (words.size() == 2 && words[1] == "salt") scheme = {words[0], Salt::behind};
  // A bcrypt hash has its salt within itself.
  if (scheme.function == "bcrypt") return ForeignScheme{"bcrypt"};
  return is_digest_name(scheme.function) || scheme.function == "plain" ? std::optional(scheme) : std::nullopt;
}

std::string hex_digits(std::string_view bytes) {
  std::string text;
  for (const char byte : bytes) text += fmt::format("{:02x}", static_cast<unsigned char>(byte));
  return text;
}

std::string small_letters(std::string_view text) {
  std::string small(text);
  for (char& c : small) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return small;
}

/// Empty if this OpenSSL lacks the function.
std::string named_digest(const std::string& function, std::string_view bytes) {
  unsigned char out[EVP_MAX_MD_SIZE];
  std::size_t size = 0;
  EVP_Q_digest(nullptr, openssl_name(function).c_str(), nullptr, bytes.data(), bytes.size(), out, &size);
  return {reinterpret_cast<const char*>(out), size};
}

/// Empty if `library` lacks the function.
std::string derive_in(OSSL_LIB_CTX* library, ForeignScheme scheme, std::string password, std::string salt) {
  std::string digest = openssl_name(scheme.function);
  const OSSL_PARAM parameters[] = {
      OSSL_PARAM_construct_octet_string(OSSL_KDF_PARAM_PASSWORD, password.data(), password.size()),
      OSSL_PARAM_construct_octet_string(OSSL_KDF_PARAM_SALT, salt.data(), salt.size()),
      OSSL_PARAM_construct_uint(OSSL_KDF_PARAM_ITER, &scheme.iterations),
      OSSL_PARAM_construct_utf8_string(OSSL_KDF_PARAM_DIGEST, digest.data(), 0), OSSL_PARAM_construct_end()};
  EVP_KDF* function = EVP_KDF_fetch(library, OSSL_KDF_NAME_PBKDF2, nullptr);
  EVP_KDF_CTX* context = EVP_KDF_CTX_new(function);
  std::string key(scheme.bytes, '\0');
  if (EVP_KDF_derive(context, reinterpret_cast<unsigned char*>(key.data()), key.size(), parameters) != 1)
    key.clear();
  EVP_KDF_CTX_free(context);
  EVP_KDF_free(function);
  ERR_clear_error();
  return key;
}

std::string derive(const ForeignScheme& scheme, const std::string& password, const std::string& salt) {
  if (scheme.function != "md4") return derive_in(nullptr, scheme, password, salt);
  // MD4 needs the legacy provider, whose other algorithms TLS shall not get.
  OSSL_LIB_CTX* library = OSSL_LIB_CTX_new();
  const auto providers = {OSSL_PROVIDER_load(library, "default"), OSSL_PROVIDER_load(library, "legacy")};
  std::string key = derive_in(library, scheme, password, salt);
  for (OSSL_PROVIDER* provider : providers) {
    if (provider != nullptr) OSSL_PROVIDER_unload(provider);
  }
  OSSL_LIB_CTX_free(library);
  return key;
}

/// Without a `$` libcrypt would take any text for a hash of DES, which looks at eight characters.
bool crypt_fits(const std::string& stored, const std::string& password) {
  if (!stored.starts_with('$') || password.find('\0') != std::string::npos) return false;
  const auto memory = std::make_unique<crypt_data>();
  const char* made = crypt_r(password.c_str(), stored.c_str(), memory.get());
  return made != nullptr && same_secret(made, stored);
}

bool scheme_fits(const ForeignScheme& scheme, std::string_view stored, const std::string& salt,
                 const std::string& password) {
  const std::string salted = scheme.salt == ForeignScheme::Salt::before ? salt + password : password + salt;
  if (scheme.function == "plain") return same_secret(salted, stored);
  // Columns of the type CHAR come filled up with blanks.
  stored = trim(stored);
  if (scheme.function == "bcrypt") return crypt_fits(std::string(stored), password);
  const std::string made =
      scheme.iterations > 0 ? derive(scheme, password, salt) : named_digest(scheme.function, salted);
  return !made.empty() && same_secret(hex_digits(made), small_letters(stored));
}

bool is_slow(const ForeignScheme& scheme) {
  return scheme.iterations > 0 || scheme.function == "bcrypt";
}

}  // namespace

Result<void> check_foreign_scheme(std::string_view scheme) {
  auto parsed = parse_scheme(scheme);
  if (!parsed) {
    return fail(Errc::invalid_argument,
                "plain, md5, sha, sha256, sha512 or bcrypt, also as salt,sha256 or sha256,salt, or "
                "pbkdf2,sha256,ITERATIONS,BYTES; without spaces");
  }
  if (std::exchange(parsed->iterations, 1) > 0 && derive(*parsed, "password", "salt").empty())
    return fail(Errc::unsupported, fmt::format("another digest: this OpenSSL lacks {}", parsed->function));
  return {};
}

Result<ForeignHash> foreign_hash(std::string_view scheme, const std::string& stored,
                                 const std::optional<std::string>& salt) {
  const auto parsed = parse_scheme(scheme);
  MESHMQ_ASSERT(parsed.has_value(), "check_foreign_scheme() has passed it");
  const bool salted = parsed->salt != ForeignScheme::Salt::none;
  if (salted && !salt) return fail(Errc::malformed, fmt::format("has no salt, which {} requires", scheme));
  const auto fits = [how = *parsed, stored, used = salted ? *salt : ""](std::string_view password) {
    return scheme_fits(how, stored, used, std::string(password));
  };
  if (!is_slow(*parsed)) return ForeignHash{fits};
  return ForeignHash{fits, true, fmt::format("{} {}:{}{}", scheme, stored.size(), stored, salt.value_or(""))};
}

Result<std::string> import_hash(std::string_view scheme, std::string_view stored, std::string_view salt) {
  const auto parsed = parse_scheme(scheme);
  if (!parsed) return fail(Errc::invalid_argument, fmt::format("unknown hash format '{}'", scheme));
  if (stored.empty() || stored.size() + salt.size() > imported_bytes_max)
    return fail(Errc::malformed, fmt::format("hash and salt must be 1 to {} bytes long", imported_bytes_max));
  if (parsed->function == "bcrypt") {
    if (!trim(stored).starts_with('$')) return fail(Errc::malformed, "a bcrypt hash starts with $");
  } else if (parsed->function != "plain") {
    const std::size_t digits =
        2 * (parsed->iterations > 0 ? parsed->bytes : named_digest(parsed->function, "").size());
    if (trim(stored).size() != digits ||
        trim(stored).find_first_not_of("0123456789abcdefABCDEF") != std::string_view::npos)
      return fail(Errc::malformed,
                  fmt::format("a hash of the format {} has {} hexadecimal digits", scheme, digits));
  }
  return fmt::format("{}{}${}${}", imported_mark, scheme, to_base64(salt), to_base64(stored));
}

bool is_imported_hash(std::string_view hash) {
  return hash.starts_with(imported_mark);
}

bool is_slow_imported_hash(std::string_view hash) {
  hash.remove_prefix(imported_mark.size());
  const auto scheme = parse_scheme(hash.substr(0, hash.find('$')));
  return scheme && is_slow(*scheme);
}

bool imported_hash_fits(std::string_view hash, std::string_view password) {
  hash.remove_prefix(imported_mark.size());
  const std::size_t first = hash.find('$');
  const std::size_t last = hash.rfind('$');
  if (first == last) return false;
  const auto scheme = parse_scheme(hash.substr(0, first));
  const auto salt = from_base64(hash.substr(first + 1, last - first - 1));
  const auto stored = from_base64(hash.substr(last + 1));
  if (!scheme || !salt || !stored) return false;
  return scheme_fits(*scheme, *stored, scheme->salt == ForeignScheme::Salt::none ? "" : *salt,
                     std::string(password));
}

Result<ForeignHash> directory_hash(std::string_view stored) {
  // EMQ X reads a value that was encoded once more, as LDIF has it.
  const std::string value = from_base64(stored).value_or(std::string(stored));
  const std::size_t close = value.find('}');
  if (!value.starts_with('{') || close == std::string::npos)
    return fail(Errc::unsupported, "has a password without {SCHEME}");
  std::string name = small_letters(value.substr(1, close - 1));
  const std::string rest = value.substr(close + 1);
  if (name == "crypt" || name == "bcrypt") return foreign_hash("bcrypt", rest, {});
  if (name == "argon2" && rest.starts_with("$argon2id$"))
    return ForeignHash{std::bind_front(password_fits, rest), true, rest};
  if (name.starts_with("ssha") || name == "smd5") name.erase(0, 1);
  const std::size_t size = is_digest_name(name) ? named_digest(name, "").size() : 0;
  const auto bytes = from_base64(rest);
  if (size == 0 || !bytes || bytes->size() < size)
    return fail(Errc::unsupported, "has a password in a format that only the LDAP server can verify");
  return foreign_hash(name + ",salt", hex_digits(bytes->substr(0, size)), bytes->substr(size));
}

}  // namespace meshmq::sasl
