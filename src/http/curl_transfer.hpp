#pragma once
// One request and its response as a libcurl easy handle. Private to this module.

#include <curl/curl.h>

#include <array>
#include <memory>
#include <string>

#include "http/client.hpp"
#include "http/curl_pool.hpp"

namespace meshmq::tls {
class Context;
}

namespace meshmq::http {

class CurlTransfer {
 public:
  struct Setup {
    const ClientOptions& options;
    const Url& server;
    const Request& request;
    std::shared_ptr<const tls::Context> tls;  ///< nullptr for http
    bool is_foreign = false;                  ///< a redirect has left the configured origin
    bool is_stream = false;                   ///< the body of a 200 is taken line by line
  };

  explicit CurlTransfer(std::shared_ptr<CurlPool> pool);
  CurlTransfer(const CurlTransfer&) = delete;
  CurlTransfer& operator=(const CurlTransfer&) = delete;
  ~CurlTransfer();

  Result<void> start(const Setup& setup, std::weak_ptr<CurlPool::Listener> listener);
  const std::shared_ptr<CurlPool>& pool() const { return pool_; }

  /// Whether the header of a 200 is complete and Setup::is_stream was set.
  bool is_streaming() const { return is_streaming_; }
  /// Removes the complete lines from the body.
  std::string take_lines();
  Response take_response();
  /// The absolute URL to which the response redirects; empty: none.
  std::string redirect() const;

  /// What the transfer is doing: `resolve`, `connect` or `receive`.
  const char* step() const;
  /// Why the transfer has ended with `code`.
  std::string describe(CURLcode code) const;
  /// Whether it broke on a pooled connection before anything was received.
  bool hit_dead_connection(CURLcode code) const;

 private:
  using List = std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)>;

  template <class Value>
  void set(CURLoption option, Value value) {
    if (const CURLcode code = curl_easy_setopt(easy_, option, value); code != CURLE_OK) setup_error_ = code;
  }
  template <class Value>
  Value info(CURLINFO what) const {
    Value value{};
    curl_easy_getinfo(easy_, what, &value);
    return value;
  }
  void append(List& list, const std::string& line);
  void set_policy(const ClientOptions& options);
  void set_destination(const Setup& setup);
  void set_request(const Request& request);

  // --- libcurl's callbacks; `self` is a CurlTransfer*
  static std::size_t on_header(char* bytes, std::size_t size, std::size_t count, void* self);
  static std::size_t on_body(char* bytes, std::size_t size, std::size_t count, void* self);
  static CURLcode on_tls(CURL* easy, void* ssl_context, void* self);

  const std::shared_ptr<CurlPool> pool_;
  CURL* const easy_;
  List headers_{nullptr, curl_slist_free_all};
  List connect_to_{nullptr, curl_slist_free_all};
  std::shared_ptr<const tls::Context> tls_;
  CURLcode setup_error_ = CURLE_OK;
  std::array<char, CURL_ERROR_SIZE> error_text_{};
  std::string exceeded_;  ///< the limit that has aborted the transfer
  std::string body_;
  std::size_t body_bytes_max_ = 0;
  std::size_t header_bytes_ = 0;
  bool is_foreign_ = false;
  bool is_stream_ = false;
  bool is_streaming_ = false;
};

}  // namespace meshmq::http
