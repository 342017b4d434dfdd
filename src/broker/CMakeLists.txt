meshmq_module(
  NAME broker
  LAYER 2
  DEPS base topic mqtt front
  TEST_HELPERS testing/broker_harness.cpp ../mqtt/testing/bad_packet_cases.cpp
    ../mqtt/testing/packet_generator.cpp ../mqtt/testing/packet_text.cpp)
meshmq_inline_freely(broker)

# Not part of the default build: `ninja broker_benchmark`.
find_package(benchmark QUIET)
if(benchmark_FOUND)
  add_executable(broker_benchmark EXCLUDE_FROM_ALL broker_benchmark.cpp)
  target_link_libraries(broker_benchmark PRIVATE meshmq_broker benchmark::benchmark)
endif()
