meshmq_module(
  NAME mqtt
  LAYER 1
  DEPS base
  TEST_HELPERS testing/heap_counter.cpp testing/packet_text.cpp testing/good_packet_cases.cpp
    testing/bad_packet_cases.cpp testing/packet_generator.cpp)

# As good_packet_cases.cpp, it has short names for its own use.
set_source_files_properties(testing/bad_packet_cases.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
meshmq_inline_freely(mqtt --param=max-inline-insns-auto=100 -fpeel-loops)
