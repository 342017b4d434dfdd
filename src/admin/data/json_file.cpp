#include "admin/data/json_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace meshmq::admin {

JsonFileReader::JsonFileReader(FileSource file, std::uint64_t offset, std::size_t value_bytes_max)
    : file_(std::move(file)), value_bytes_max_(value_bytes_max), offset_(offset) {}

bool JsonFileReader::fill() {
  if (status_ && unread_.empty()) {
    status_ = file_.read(offset_, file_piece_bytes).map([this](std::string piece) {
      buffer_ = std::move(piece);
      unread_ = buffer_;
    });
  }
  return status_ && !unread_.empty();
}

void JsonFileReader::consume(std::size_t count) {
  const std::string_view read = unread_.substr(0, count);
  for (auto at = read.find('\n'); at != std::string_view::npos; at = read.find('\n', at + 1)) ++line_;
  offset_ += read.size();
  unread_.remove_prefix(read.size());
}

std::optional<char> JsonFileReader::peek() {
  while (fill()) {
    consume(unread_.find_first_not_of(" \t\r\n"));
    if (!unread_.empty()) return unread_.front();
  }
  return std::nullopt;
}

bool JsonFileReader::take(char c) {
  if (peek() != c) return false;
  consume(1);
  return true;
}

void JsonFileReader::expect(char c) {
  if (!take(c)) reject(peek() ? "syntax error" : "incomplete JSON");
}

boost::json::value JsonFileReader::value() {
  parser_.reset();
  for (const std::uint64_t begin = offset_; !parser_.done() && fill();) {
    boost::system::error_code error;
    consume(parser_.write_some(unread_.data(), unread_.size(), error));
    if (error) reject(error.message());
    check_held(offset_ - begin);
  }
  if (!parser_.done()) reject("incomplete JSON");
  return status_ ? parser_.release() : boost::json::value();
}

void JsonFileReader::check_held(std::uint64_t bytes) {
  if (!status_ || bytes <= value_bytes_max_) return;
  status_ = fail(Errc::limit_exceeded,
                 fmt::format("line {}: an entry is larger than management.max_import_size ({})", line_,
                             value_bytes_max_));
}

void JsonFileReader::reject(std::string_view why) {
  if (status_) status_ = fail(Errc::malformed, fmt::format("line {}: invalid JSON: {}", line_, why));
}

// ---------------------------------------------------------------- outlines

JsonOutliner::JsonOutliner(FileSource file, std::size_t bytes_max, std::optional<std::string> nested)
    : reader_(std::move(file), 0, bytes_max), nested_(std::move(nested)) {}

Result<bool> JsonOutliner::advance() {
  if (next_ == Next::document) {
    if (reader_.peek() == '[') return fail(Errc::malformed, "the file is not a JSON object");
    reader_.expect('{');
    next_ = Next::first_member;
  }
  const std::uint64_t until = reader_.offset() + file_piece_bytes;
  while (reader_.status() && next_ != Next::nothing && reader_.offset() < until)
    next_ == Next::row ? read_row() : read_member();
  return reader_.status().map([this] { return next_ == Next::nothing; });
}

void JsonOutliner::read_member() {
  reader_.check_held(reader_.offset() - bytes_not_held_);
  if (reader_.take('}')) return end_object();
  if (std::exchange(next_, Next::member) == Next::member) reader_.expect(',');
  const boost::json::value key = reader_.value();
  if (!key.is_string()) return reader_.reject("syntax error");
  key_ = std::string(key.get_string());
  reader_.expect(':');
  // The last of several members with one name applies.
  current().members.erase(key_);
  current().long_lists.erase(key_);
  if (reader_.take('[')) {
    list_ = {.offset = reader_.offset()};
    first_rows_.clear();
    next_ = Next::row;
  } else if (!inside_ && key_ == nested_ && reader_.take('{')) {
    inner_ = JsonOutline{.begin = reader_.offset() - 1};
    inside_ = true;
    next_ = Next::first_member;
  } else {
    current().members[key_] = reader_.value();
  }
}

void JsonOutliner::read_row() {
  // Short lists stay in the outline, because Erlang writes some strings as lists of characters.
  constexpr std::uint64_t short_list_bytes = 256;
  const std::uint64_t bytes = reader_.offset() - list_.offset;
  if (!reader_.take(']')) {
    if (list_.rows++ > 0) reader_.expect(',');
    boost::json::value row = reader_.value();
    if (bytes <= short_list_bytes) first_rows_.push_back(std::move(row));
    return;
  }
  next_ = Next::member;
  if (bytes <= short_list_bytes) {
    current().members[key_] = first_rows_;
  } else {
    current().long_lists[key_] = list_;
    bytes_not_held_ += bytes;
  }
}

void JsonOutliner::end_object() {
  current().end = reader_.offset();
  next_ = std::exchange(inside_, false) ? Next::member : Next::nothing;
  if (next_ == Next::nothing && reader_.peek()) reader_.reject("extra data");
}

}  // namespace meshmq::admin
