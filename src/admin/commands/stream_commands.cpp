// The commands of the group `streams`.

#include "admin/commands/command.hpp"
#include "admin/context/rfc3339.hpp"
#include "admin/context/row.hpp"
#include "admin/queues/views.hpp"
#include "admin/streams/reading.hpp"
#include "base/quantity.hpp"
#include "json/json.hpp"

namespace meshmq::admin {

namespace {

constexpr UsageLine streams_usage[] = {
    {"streams list", "List streams and their sizes"},
    {"streams show <Name>", "Show a stream and its settings"},
    {"streams create <Name> <Filter> [<Field>=<Value>...]", "Keep the recent messages of a topic filter"},
    {"streams update <Name> <Field>=<Value>...",
     "Change settings of a stream; streams show lists the fields"},
    {"streams delete <Name>", "Delete a stream and its messages"},
    {"streams read <Name> [<Field>=<Value>...]",
     "Print messages; the fields are topic, since, until, limit and format (text or jsonl)"},
};

std::string stream_line(const json::Value& stream) {
  const std::string head =
      format_row("Stream({}, topic_filter={}", stream["name"].text(), stream["topic_filter"].text());
  const json::Value& stats = stream["stats"];
  if (stats.is_missing()) return head + ", unavailable)\n";
  return head + format_row(", messages={}, bytes={}, readers={}, node={})\n", stats["messages"].integer(),
                           stats["bytes"].integer(), stats["readers"].integer(), stats["node"].text());
}

std::string stream_lines(const json::Value& streams) {
  std::string text;
  for (const json::Value& stream : streams.items()) text += stream_line(stream);
  return text;
}

std::string stream_details(const json::Value& stream) {
  std::string text = stream_line(stream);
  for (const auto& [field, value] : queue_fields(stream)) text += format_row("  {} = {}\n", field, value);
  return text;
}

std::string stream_message_line(const broker::StreamMessage& one) {
  return format_row("{} {} {}\n", format_rfc3339(static_cast<WallMillis>(one.ts / 1000)),
                    one.message->topic(), one.message->payload());
}

QueueDone stream_answer(const Call& call, std::string (*text_of)(const json::Value&)) {
  return [call, text_of](const Result<json::Value>& result) {
    result ? call.answer(text_of(*result), Json::raw(json::to_json(*result)))
           : call.refuse(result.error().message);
  };
}

/// Adds the words from `first` on. Returns false if it has rejected the call.
bool take_stream_fields(const Call& call, std::size_t first, broker::QueueFields& fields) {
  for (const std::string& word : std::span(call.words).subspan(first)) {
    const std::size_t equals = word.find('=');
    if (equals != std::string::npos && fields.emplace(word.substr(0, equals), word.substr(equals + 1)).second)
      continue;
    call.reject_argument(format_row("'{}': expected <Field>=<Value>, once for each field", word));
    return false;
  }
  return true;
}

/// `streams read`: collects page after page into one answer.
class StreamPrinter : public std::enable_shared_from_this<StreamPrinter> {
 public:
  static constexpr std::size_t text_bytes_max = 16 * 1024 * 1024;

  StreamPrinter(Context& context, Call call, broker::QueueFields fields, std::int64_t limit)
      : context_(context),
        call_(std::move(call)),
        fields_(std::move(fields)),
        left_(limit),
        as_lines_(fields_["format"] == "jsonl") {}

  void read_page() {
    const std::string limit = std::to_string(std::min<std::int64_t>(left_, 1000));
    read_stream(context_, {call_.words[1], fields_["topic"], fields_["since"], fields_["until"], limit},
                call_.now, std::bind_front(&StreamPrinter::take_page, shared_from_this()));
  }

 private:
  void take_page(const Result<broker::StreamExcerpt>& page) {
    if (!page) return call_.refuse(page.error().message);
    for (const broker::StreamMessage& one : page->messages) text_ += text_of(one);
    left_ -= std::ssize(page->messages);
    const std::string next = std::to_string(page->next);
    const bool has_advanced = std::exchange(fields_["since"], next) != next;
    if (page->has_more && has_advanced && left_ > 0 && text_.size() < text_bytes_max) return read_page();
    call_.done(
        {Outcome::done, call_.json && !as_lines_ ? fmt::format("[{}]\n", text_) : std::move(text_),
         page->has_more ? fmt::format("More messages may follow; continue with since={}\n", next) : ""});
  }

  std::string text_of(const broker::StreamMessage& one) const {
    if (!as_lines_ && !call_.json) return stream_message_line(one);
    const std::string object = json::to_json(stream_message_view(one));
    if (as_lines_) return object + "\n";
    return text_.empty() ? object : "," + object;
  }

  Context& context_;
  const Call call_;
  broker::QueueFields fields_;
  std::int64_t left_;
  const bool as_lines_;
  std::string text_;
};

bool run_stream_read(Context& context, const Call& call) {
  broker::QueueFields fields;
  if (!take_stream_fields(call, 2, fields)) return true;
  for (const auto& [field, value] : fields) {
    const bool is_format = field == "format" && (value == "text" || value == "jsonl");
    if (!is_format && field != "topic" && field != "since" && field != "until" && field != "limit")
      return call.reject_argument(format_row(
          "'{}={}': expected topic, since, until, limit, format=text or format=jsonl", field, value));
  }
  const std::int64_t limit =
      fields.contains("limit") ? parse_integer(fields["limit"]).value_or(0) : INT64_MAX;
  if (limit < 1) return call.reject_argument("limit: expected a number above 0");
  std::make_shared<StreamPrinter>(context, call, std::move(fields), limit)->read_page();
  return true;
}

bool run_streams(Context& context, const Call& call) {
  const std::vector<std::string>& words = call.words;
  if (words.size() >= 2 && words[0] == "read") return run_stream_read(context, call);
  if (words.size() >= 2 && words[0] == "local")
    return answer_stream_survey(context, std::span(words).subspan(1), stream_answer(call, json::to_json));
  broker::QueueFields fields;
  if (words.size() >= 3 && words[0] == "create") {
    fields = {{"name", words[1]}, {"topic_filter", words[2]}};
    if (take_stream_fields(call, 3, fields))
      stream_operations.create(context, fields, call.now, stream_answer(call, stream_line));
  } else if (words.size() >= 3 && words[0] == "update") {
    if (take_stream_fields(call, 2, fields))
      stream_operations.update(context, words[1], fields, call.now, stream_answer(call, stream_line));
  } else if (call.is("list", 0)) {
    stream_operations.list(context, call.now, stream_answer(call, stream_lines));
  } else if (call.is("show", 1)) {
    stream_operations.show(context, words[1], call.now, stream_answer(call, stream_details));
  } else if (call.is("delete", 1)) {
    call.report(stream_operations.remove(context, words[1], call.now));
  } else {
    return false;
  }
  return true;
}

constexpr Command stream_rows[] = {{"streams", streams_usage, run_streams, {}, "list,show,read,local"}};

}  // namespace

std::span<const Command> stream_commands() {
  return stream_rows;
}

}  // namespace meshmq::admin
