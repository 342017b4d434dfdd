#include "db/resp.hpp"

#include <fmt/format.h>

#include <charconv>

namespace meshmq::db {

namespace {

constexpr std::size_t reply_bytes_max = std::size_t{8} << 20;
constexpr int reply_depth_max = 8;

tl::unexpected<Error> not_resp() {
  return fail(Errc::malformed, "invalid Redis response");
}

}  // namespace

void RespClient::encode(std::string& out, std::span<const std::optional<std::string_view>> words) {
  out.append(1, '*').append(fmt::format_int(words.size()).c_str()).append("\r\n");
  for (const auto& word : words) {
    out.append(1, '$').append(fmt::format_int(word.value_or("").size()).c_str()).append("\r\n");
    out.append(word.value_or("")).append("\r\n");
  }
}

Result<void> RespClient::send(std::string_view commands) {
  input_.clear();
  taken_ = 0;
  return stream_->write(commands);
}

Result<Reply> RespClient::call(const Command& command) {
  std::string bytes;
  encode(bytes, std::vector<std::optional<std::string_view>>(command.begin(), command.end()));
  if (auto sent = send(bytes); !sent) return error_of(sent);
  return receive();
}

Result<Reply> RespClient::demand(const Command& command) {
  auto reply = call(command);
  if (reply && reply->is_error()) return fail(Errc::refused, reply->text);
  return reply;
}

Result<Reply> RespClient::read_reply(int depth) {
  const auto line = read_line();
  if (!line) return error_of(line);
  if (line->size() < 2 || depth > reply_depth_max) return not_resp();
  const char mark = line->front();
  const std::string_view rest = std::string_view(*line).substr(1);
  if (mark == '+' || mark == ':') return Reply{Reply::Kind::text, std::string(rest)};
  if (mark == '-') return Reply{Reply::Kind::error, std::string(rest)};
  if (mark != '$' && mark != '*') return not_resp();
  if (rest == "-1") return Reply{};
  std::uint32_t size = 0;
  const auto [end, error] = std::from_chars(rest.begin(), rest.end(), size);
  if (error != std::errc() || end != rest.end()) return not_resp();
  return mark == '$' ? read_bulk(size) : read_array(size, depth);
}

Result<Reply> RespClient::read_bulk(std::size_t size) {
  while (input_.size() < taken_ + size + 2) {
    if (auto more = read_more(); !more) return error_of(more);
  }
  return Reply{Reply::Kind::text, input_.substr(std::exchange(taken_, taken_ + size + 2), size)};
}

Result<Reply> RespClient::read_array(std::size_t size, int depth) {
  Reply array{Reply::Kind::array};
  while (array.items.size() < size) {
    auto item = read_reply(depth + 1);
    if (!item) return item;
    array.items.push_back(std::move(*item));
  }
  return array;
}

Result<std::string> RespClient::read_line() {
  std::size_t end = 0;
  while ((end = input_.find("\r\n", taken_)) == std::string::npos) {
    if (auto more = read_more(); !more) return error_of(more);
  }
  const std::size_t begin = std::exchange(taken_, end + 2);
  return input_.substr(begin, end - begin);
}

Result<void> RespClient::read_more() {
  if (input_.size() > reply_bytes_max) return fail(Errc::limit_exceeded, "the response exceeds 8 MB");
  char bytes[16384];
  const auto count = stream_->read(bytes);
  if (!count) return error_of(count);
  input_.append(bytes, *count);
  return {};
}

}  // namespace meshmq::db
