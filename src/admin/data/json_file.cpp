#include "admin/data/json_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <utility>

#include "admin/data/export_members.hpp"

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

template <class Parser>
void JsonFileReader::feed(Parser& parser) {
  parser.reset();
  for (const std::uint64_t begin = offset_; !parser.done() && fill();) {
    boost::system::error_code error;
    consume(parser.write_some(unread_.data(), unread_.size(), error));
    if (error) reject(error.message());
    if (offset_ - begin > value_bytes_max_)
      refuse(Errc::limit_exceeded,
             fmt::format("an entry is larger than management.max_import_size ({})", value_bytes_max_));
  }
  if (!parser.done()) reject("incomplete JSON");
}

boost::json::value JsonFileReader::value() {
  feed(parser_);
  return status_ ? parser_.release() : boost::json::value();
}

std::uint64_t JsonFileReader::skip() {
  constexpr std::uint64_t element_bytes = 64;
  const std::uint64_t begin = offset_;
  feed(syntax_);
  return offset_ - begin + syntax_.elements() * element_bytes;
}

boost::json::value JsonFileReader::value_since(std::uint64_t begin) {
  const std::uint64_t buffer_begin = offset_ - (buffer_.size() - unread_.size());
  std::string text;
  while (status_ && begin < buffer_begin) {
    const auto piece = file_.read(begin, std::min<std::uint64_t>(buffer_begin - begin, file_piece_bytes));
    if (!piece || piece->empty()) refuse(Errc::io, piece ? "the file has changed" : piece.error().message);
    if (!status_) break;
    text += *piece;
    begin += piece->size();
  }
  if (!status_) return {};
  text.append(buffer_, begin - buffer_begin, offset_ - begin);
  boost::system::error_code error;
  boost::json::value parsed = boost::json::parse(text, error);
  if (error) reject(error.message());
  return parsed;
}

void JsonFileReader::refuse(Errc code, std::string_view why) {
  if (status_) status_ = fail(code, fmt::format("line {}: {}", line_, why));
}

void JsonFileReader::reject(std::string_view why) {
  refuse(Errc::malformed, fmt::format("invalid JSON: {}", why));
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
  if (reader_.take('}')) return end_object();
  if (std::exchange(next_, Next::member) == Next::member) reader_.expect(',');
  read_key();
  reader_.expect(':');
  // The last of several members with one name applies.
  current().members.erase(key_);
  current().long_lists.erase(key_);
  if (reader_.take('[')) {
    list_ = {.offset = reader_.offset()};
    next_ = Next::row;
  } else if (!inside_ && key_ == nested_ && reader_.take('{')) {
    inner_ = JsonOutline{.begin = reader_.offset() - 1};
    inside_ = true;
    next_ = Next::first_member;
  } else {
    read_value();
  }
}

void JsonOutliner::read_key() {
  // A longer name is unknown in any case.
  constexpr std::uint64_t key_bytes_max = 4096;
  if (reader_.peek() != '"') return reader_.expect('"');
  const std::uint64_t begin = reader_.offset();
  const boost::json::value key = reader_.skip() <= key_bytes_max ? reader_.value_since(begin) : nullptr;
  key_ = key.is_string() ? std::string(key.get_string()) : std::string();
}

void JsonOutliner::read_value() {
  const std::uint64_t begin = reader_.offset();
  const std::uint64_t memory = reader_.skip();
  if (!is_export_member(key_)) return;
  held_bytes_ += memory;
  if (held_bytes_ > held_bytes_max)
    return reader_.refuse(
        Errc::limit_exceeded,
        fmt::format("the file is not an export: \"{}\" is no list, and takes more than {} MB", key_,
                    held_bytes_max >> 20));
  current().members[key_] = reader_.value_since(begin);
}

void JsonOutliner::read_row() {
  // Short lists stay in the outline, because Erlang writes some strings as lists of characters.
  constexpr std::uint64_t short_list_bytes = 256;
  const std::uint64_t bytes = reader_.offset() - list_.offset;
  if (!reader_.take(']')) {
    if (list_.rows++ > 0) reader_.expect(',');
    reader_.skip();
    if (reader_.skipped_values() > row_values_max && is_export_member(key_))
      reader_.refuse(Errc::limit_exceeded,
                     fmt::format("the file is not an export: a row of \"{}\" has more than {} values", key_,
                                 row_values_max));
    return;
  }
  next_ = Next::member;
  if (!is_export_member(key_)) return;
  if (bytes <= short_list_bytes) {
    current().members[key_] = reader_.value_since(list_.offset - 1);
  } else {
    current().long_lists[key_] = list_;
  }
}

void JsonOutliner::end_object() {
  current().end = reader_.offset();
  next_ = std::exchange(inside_, false) ? Next::member : Next::nothing;
  if (next_ == Next::nothing && reader_.peek()) reader_.reject("extra data");
}

}  // namespace meshmq::admin
