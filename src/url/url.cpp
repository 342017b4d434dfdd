#include "url/url.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/url/encode.hpp>
#include <boost/url/grammar/digit_chars.hpp>
#include <boost/url/grammar/hexdig_chars.hpp>
#include <boost/url/parse.hpp>
#include <boost/url/pct_string_view.hpp>
#include <boost/url/rfc/pchars.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <boost/url/url_view.hpp>
#include <cctype>
#include <charconv>

namespace meshmq::url {

namespace urls = boost::urls;

namespace {

constexpr auto url_chars = urls::pchars + "/?#";

std::string escape_of(char c) {
  return fmt::format("%{:02X}", static_cast<unsigned char>(c));
}

/// Encodes the characters outside `legal`, and leaves existing escapes alone.
std::string escape_illegal(std::string_view text, const urls::grammar::lut_chars& legal) {
  const auto is_hex = urls::grammar::hexdig_chars;
  std::string result;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool is_escape =
        text[i] == '%' && i + 2 < text.size() && is_hex(text[i + 1]) && is_hex(text[i + 2]);
    result += is_escape || legal(text[i]) ? std::string(1, text[i]) : escape_of(text[i]);
  }
  return result;
}

/// `rest` is what follows `scheme://`.
std::string normalized(std::string_view rest, std::string_view literal) {
  auto legal = url_chars;
  for (const char c : literal) legal = legal - c;
  const auto ends_authority = [&](char c) { return legal(c) && (c == '/' || c == '?' || c == '#'); };
  const auto size = static_cast<std::size_t>(std::ranges::find_if(rest, ends_authority) - rest.begin());
  std::string_view host = rest.substr(0, size);
  std::string result;
  if (const std::size_t at = host.rfind('@'); at != std::string_view::npos) {
    result = escape_illegal(host.substr(0, at), legal - '@') + "@";
    host.remove_prefix(at + 1);
  }
  // Boost 1.81 takes the start of `10.0.0.1.example.org` for an address, and then fails.
  if (!host.empty() && urls::grammar::digit_chars(host.front())) {
    result += escape_of(host.front());
    host.remove_prefix(1);
  }
  return result + escape_illegal(host, legal + "[]") + escape_illegal(rest.substr(size), legal);
}

/// A decoded name must not turn into other parts of a URL when it is written into one again.
bool is_host(const std::string& host, urls::host_type type) {
  const auto fits = [](char c) { return urls::unreserved_chars(c) || static_cast<unsigned char>(c) > 0x7f; };
  return type == urls::host_type::ipv6 ||
         (type == urls::host_type::name && !host.empty() && std::ranges::all_of(host, fits));
}

/// Boost 1.81 accepts `[::1]x`. A normalized URL has brackets in its host only.
bool has_text_after_address(std::string_view url) {
  const std::size_t bracket = url.find(']');
  return bracket != std::string_view::npos && bracket + 1 < url.size() &&
         url.find_first_of(":/?#", bracket) != bracket + 1;
}

}  // namespace

std::optional<Parts> parse(std::string_view text, std::string_view literal) {
  const std::size_t separator = text.find("://");
  if (separator == std::string_view::npos) return std::nullopt;
  const std::string whole =
      std::string(text.substr(0, separator + 3)) + normalized(text.substr(separator + 3), literal);
  const auto view = urls::parse_uri(whole);
  if (!view || has_text_after_address(whole)) return std::nullopt;
  Parts parts{.scheme = std::string(view->scheme()),
              .host = view->host_address(),
              .path = std::string(view->encoded_path()),
              .query = std::string(view->encoded_query())};
  if (!is_host(parts.host, view->host_type())) return std::nullopt;
  for (char& c : parts.scheme) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  if (view->has_userinfo()) parts.user = decode(std::string(view->encoded_user()));
  if (view->has_password()) parts.password = decode(std::string(view->encoded_password()));
  if (view->has_port()) {
    const std::string digits(view->port());
    std::uint16_t port = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), port);
    if (port == 0) return std::nullopt;
    parts.port = port;
  }
  return parts;
}

std::string bracketed(const std::string& host) {
  return host.find(':') == std::string::npos ? host : "[" + host + "]";
}

std::string encode(std::string_view text, const char* keep) {
  return urls::encode(text, urls::unreserved_chars + urls::grammar::lut_chars(keep));
}

std::string encode_form(std::string_view text) {
  return urls::encode(text, urls::unreserved_chars, urls::encoding_opts(true));
}

std::optional<std::string> decode(std::string_view text, bool plus_is_space) {
  const auto view = urls::make_pct_string_view(text);
  if (!view) return std::nullopt;
  return view->decode(urls::encoding_opts(plus_is_space));
}

}  // namespace meshmq::url
