#include "http/curl_transfer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <system_error>
#include <utility>

#include "tls/context.hpp"
#include "url/url.hpp"

namespace meshmq::http {

namespace {

constexpr std::size_t response_header_bytes_max = std::size_t{256} * 1024;
/// Short, because services move; long enough for a storm of connections to share one lookup.
constexpr long dns_cache_seconds = 5;

bool is_safe_header(const std::pair<std::string, std::string>& header) {
  constexpr std::string_view line_breaks("\r\n\0", 3);
  return (header.first + header.second).find_first_of(line_breaks) == std::string::npos;
}

}  // namespace

CurlTransfer::CurlTransfer(std::shared_ptr<CurlPool> pool)
    : pool_(std::move(pool)), easy_(curl_easy_init()) {}

CurlTransfer::~CurlTransfer() {
  if (easy_ == nullptr) return;
  pool_->remove(easy_);
  curl_easy_cleanup(easy_);
}

Result<void> CurlTransfer::start(const Setup& setup, std::weak_ptr<CurlPool::Listener> listener) {
  if (!std::ranges::all_of(setup.request.headers, is_safe_header))
    return fail(Errc::invalid_argument, "a request header contains a line break");
  tls_ = setup.tls;
  body_bytes_max_ = setup.options.body_bytes_max;
  is_foreign_ = setup.is_foreign;
  is_stream_ = setup.is_stream;
  set_policy(setup.options);
  set_destination(setup);
  set_request(setup.request);
  set(CURLOPT_ERRORBUFFER, error_text_.data());
  set(CURLOPT_HEADERFUNCTION, &on_header);
  set(CURLOPT_HEADERDATA, this);
  set(CURLOPT_WRITEFUNCTION, &on_body);
  set(CURLOPT_WRITEDATA, this);
  if (setup_error_ != CURLE_OK)
    return fail(Errc::unsupported, fmt::format("libcurl: {}", curl_easy_strerror(setup_error_)));
  return pool_->add(easy_, std::move(listener));
}

void CurlTransfer::append(List& list, const std::string& line) {
  curl_slist* const first = curl_slist_append(list.get(), line.c_str());
  if (first == nullptr) setup_error_ = CURLE_OUT_OF_MEMORY;
  if (!list) list.reset(first);
}

void CurlTransfer::set_policy(const ClientOptions& options) {
  set(CURLOPT_PROTOCOLS_STR, "http,https");
  set(CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
  set(CURLOPT_PATH_AS_IS, 1L);
  set(CURLOPT_ACCEPT_ENCODING, "");
  set(CURLOPT_USERAGENT, "MeshMQ");
  // Setting both keeps libcurl from reading http_proxy, no_proxy and their like.
  const auto proxy = url::parse(options.proxy);
  set(CURLOPT_PROXY,
      proxy ? fmt::format("{}:{}", url::bracketed(proxy->host), proxy->port.value_or(80)).c_str() : "");
  set(CURLOPT_NOPROXY, "");
  if (proxy && proxy->user) {
    // Every version of libcurl decodes this option. Only some decode the separate ones for user and password.
    set(CURLOPT_PROXYUSERPWD,
        (url::encode(*proxy->user) + ":" + url::encode(proxy->password.value_or(""))).c_str());
  }
  set(CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
  set(CURLOPT_NOSIGNAL, 1L);
  // Otherwise removing a transfer blocks the loop until its DNS lookup has returned.
  set(CURLOPT_QUICK_EXIT, 1L);
  set(CURLOPT_DNS_CACHE_TIMEOUT, dns_cache_seconds);
  set(CURLOPT_TCP_KEEPALIVE, 1L);
  set(CURLOPT_MAXAGE_CONN,
      static_cast<long>(std::chrono::ceil<std::chrono::seconds>(options.idle_timeout).count()));
  // libcurl tries the next address of a name after half of this time, which is 300 s by default.
  set(CURLOPT_CONNECTTIMEOUT_MS,
      static_cast<long>(options.connect_timeout.value_or(options.timeout).count()));
}

void CurlTransfer::set_destination(const Setup& setup) {
  Url named = setup.server;
  const std::string name = is_foreign_ ? named.host : setup.options.tls_name.value_or(named.host);
  if (tls_ && !name.empty() && name != named.host) {
    // libcurl takes SNI and the name to verify from the URL.
    append(connect_to_, "::" + named.authority());
    set(CURLOPT_CONNECT_TO, connect_to_.get());
    if (setup.request.header("host").empty())
      append(headers_, "host: " + (named.port == "443" ? url::bracketed(named.host) : named.authority()));
    named.host = name;
  }
  set(CURLOPT_URL, (named.origin() + named.target(setup.request.target)).c_str());
  if (!tls_) return;
  const bool verifies = tls_->options().verify_peer;
  set(CURLOPT_SSL_VERIFYPEER, verifies ? 1L : 0L);
  set(CURLOPT_SSL_VERIFYHOST, verifies && !name.empty() ? 2L : 0L);
  // Certificates come from tls::Context, as those of listeners do.
  set(CURLOPT_CAINFO, static_cast<const char*>(nullptr));
  set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
  set(CURLOPT_SSL_CTX_FUNCTION, &on_tls);
  set(CURLOPT_SSL_CTX_DATA, this);
}

void CurlTransfer::set_request(const Request& request) {
  if (request.method.empty()) return set(CURLOPT_CONNECT_ONLY, 1L);
  if (request.method == "HEAD") set(CURLOPT_NOBODY, 1L);
  if (!request.body.empty() || request.method == "POST" || request.method == "PUT") {
    set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request.body.size()));
    set(CURLOPT_COPYPOSTFIELDS, request.body.data());
  }
  set(CURLOPT_CUSTOMREQUEST, request.method.c_str());
  // To libcurl `name;` is an empty header, and `name:` suppresses its own.
  for (const auto& [name, value] : request.headers)
    append(headers_, value.empty() ? name + ";" : fmt::format("{}: {}", name, value));
  if (request.header("content-type").empty()) append(headers_, "content-type:");
  append(headers_, "expect:");
  set(CURLOPT_HTTPHEADER, headers_.get());
}

std::string CurlTransfer::take_lines() {
  const std::size_t last = body_.rfind('\n');
  if (last == std::string::npos) return {};
  std::string lines = body_.substr(0, last + 1);
  body_.erase(0, last + 1);
  return lines;
}

Response CurlTransfer::take_response() {
  Response response{.status = static_cast<unsigned>(info<long>(CURLINFO_RESPONSE_CODE)),
                    .content_type = {},
                    .body = std::move(body_)};
  for (curl_header* one = nullptr; (one = curl_easy_nextheader(easy_, CURLH_HEADER, -1, one)) != nullptr;) {
    std::string name = one->name;
    for (char& c : name) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    if (name == "content-type") response.content_type = one->value;
    response.headers.emplace_back(std::move(name), one->value);
  }
  return response;
}

std::string CurlTransfer::redirect() const {
  const char* const location = info<char*>(CURLINFO_REDIRECT_URL);
  return location == nullptr ? "" : location;
}

const char* CurlTransfer::step() const {
  if (info<long>(CURLINFO_REQUEST_SIZE) > 0) return "receive";
  return info<curl_off_t>(CURLINFO_NAMELOOKUP_TIME_T) > 0 ? "connect" : "resolve";
}

std::string CurlTransfer::describe(CURLcode code) const {
  if (!exceeded_.empty()) return exceeded_;
  std::string text = error_text_[0] != 0 ? error_text_.data() : curl_easy_strerror(code);
  if (code == CURLE_PEER_FAILED_VERIFICATION) return "TLS: certificate verify failed: " + text;
  const auto number = static_cast<int>(info<long>(CURLINFO_OS_ERRNO));
  if (code == CURLE_COULDNT_CONNECT && number != 0)
    return "connect: " + std::generic_category().message(number);
  return text;
}

bool CurlTransfer::hit_dead_connection(CURLcode code) const {
  const bool broke = code == CURLE_SEND_ERROR || code == CURLE_RECV_ERROR || code == CURLE_GOT_NOTHING;
  return broke && header_bytes_ == 0 && info<long>(CURLINFO_NUM_CONNECTS) == 0;
}

std::size_t CurlTransfer::on_header(char* bytes, std::size_t, std::size_t count, void* self) {
  auto& transfer = *static_cast<CurlTransfer*>(self);
  transfer.header_bytes_ += count;
  if (transfer.header_bytes_ > response_header_bytes_max) {
    transfer.exceeded_ = fmt::format("the response headers exceed {} bytes", response_header_bytes_max);
    return 0;
  }
  const bool ends_header = count > 0 && (bytes[0] == '\r' || bytes[0] == '\n');
  if (ends_header && transfer.is_stream_ && transfer.info<long>(CURLINFO_RESPONSE_CODE) == 200) {
    transfer.is_streaming_ = true;
    transfer.body_bytes_max_ = Client::line_bytes_max;
    transfer.pool_->notify_later(transfer.easy_);
  }
  return count;
}

std::size_t CurlTransfer::on_body(char* bytes, std::size_t, std::size_t count, void* self) {
  auto& transfer = *static_cast<CurlTransfer*>(self);
  if (transfer.body_.size() + count > transfer.body_bytes_max_) {
    transfer.exceeded_ = fmt::format("the response body exceeds {} bytes", transfer.body_bytes_max_);
    return 0;
  }
  transfer.body_.append(bytes, count);
  if (transfer.is_streaming_) transfer.pool_->notify_later(transfer.easy_);
  return count;
}

CURLcode CurlTransfer::on_tls(CURL*, void* ssl_context, void* self) {
  const auto& transfer = *static_cast<const CurlTransfer*>(self);
  auto* const context = static_cast<SSL_CTX*>(ssl_context);
  const bool done = transfer.tls_->share_trust(context) &&
                    (transfer.is_foreign_ || transfer.tls_->share_certificate(context));
  return done ? CURLE_OK : CURLE_SSL_CERTPROBLEM;
}

}  // namespace meshmq::http
