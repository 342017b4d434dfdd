#pragma once
// Text as MQTT allows it on the wire ([MQTT5 1.5.4]).

#include <cstddef>
#include <string_view>

#include "base/utf8.hpp"

namespace meshmq::mqtt {

/// Strings and binary data have 16-bit lengths.
inline constexpr std::size_t string_bytes_max = 0xFFFF;

/// [MQTT-1.5.4-1], [MQTT-1.5.4-2] Well-formed UTF-8: shortest forms only, no surrogates, nothing above
/// U+10FFFF, no NUL. ASCII is checked eight bytes at a time.
bool is_valid_utf8(std::string_view text);

using meshmq::NameText;
using meshmq::TopicText;

/// What is_valid_utf8 checks, and no control characters (U+0001 to U+001F, U+007F to U+009F) or
/// noncharacters (such as U+FFFF): [MQTT5 1.5.4] lets a receiver refuse those.
NameText check_name(std::string_view name);

/// [MQTT-3.3.2-2] Checks what check_name() does, and whether the text contains `+` or `#`. The empty text is
/// valid here.
TopicText check_topic_text(std::string_view topic);

}  // namespace meshmq::mqtt
