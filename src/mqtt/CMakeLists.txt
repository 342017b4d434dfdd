meshmq_module(
  NAME mqtt
  LAYER 1
  SOURCES
    message.cpp
    reason_code.cpp
    utf8.cpp
    properties.cpp
    property_section.cpp
    packet_rules.cpp
    payload_format.cpp
    decoder.cpp
    decode_connect.cpp
    decode_connack.cpp
    decode_publish.cpp
    decode_subscribe.cpp
    decode_disconnect.cpp
    encoder.cpp
    encode_control.cpp
  TESTS
    message_test.cpp
    utf8_test.cpp
    decoder_test.cpp
    encoder_test.cpp
    payload_format_test.cpp
    codec_property_test.cpp
    codec_allocation_test.cpp
    testing/heap_counter.cpp
    testing/packet_text.cpp
    testing/good_packet_cases.cpp
    testing/bad_packet_cases.cpp
    testing/packet_generator.cpp
  DEPS base)

# As good_packet_cases.cpp, it has short names for its own use.
set_source_files_properties(testing/bad_packet_cases.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
