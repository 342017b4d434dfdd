#pragma once
// Redis's protocol RESP2 on one connection.

#include <cstdint>

#include "db/driver.hpp"

namespace meshmq::db {

struct Reply {
  enum class Kind : std::uint8_t { nil, text, error, array };
  Kind kind = Kind::nil;
  std::string text{};  ///< integers too
  std::vector<Reply> items{};

  bool is_error(std::string_view word = {}) const { return kind == Kind::error && text.starts_with(word); }
};

class RespClient {
 public:
  using Command = std::vector<std::string>;

  explicit RespClient(std::unique_ptr<Stream> stream) : stream_(std::move(stream)) {}

  /// An error that the server replies with is a Reply.
  Result<Reply> call(const Command& command);
  /// As call(), but such a reply fails too.
  Result<Reply> demand(const Command& command);

  /// For pipelining: encode() commands, send() them together, and receive() each reply.
  static void encode(std::string& out, std::span<const std::optional<std::string_view>> words);
  Result<void> send(std::string_view commands);
  Result<Reply> receive() { return read_reply(0); }

 private:
  Result<Reply> read_reply(int depth);
  Result<Reply> read_bulk(std::size_t size);
  Result<Reply> read_array(std::size_t size, int depth);
  Result<std::string> read_line();
  Result<void> read_more();

  std::unique_ptr<Stream> stream_;
  std::string input_;  ///< the replies to the last send()
  std::size_t taken_ = 0;
};

}  // namespace meshmq::db
