#include "mqtt/utf8.hpp"

#include "base/text_check.hpp"

namespace meshmq::mqtt {

bool is_valid_utf8(std::string_view text) {
  return text_check::is_utf8(text);
}

NameText check_name(std::string_view name) {
  return text_check::judge(name, text_check::inspect(name));
}

[[gnu::flatten]] TopicText check_topic_text(std::string_view topic) {
  return text_check::of_topic(topic);
}

}  // namespace meshmq::mqtt
