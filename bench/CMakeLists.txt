# Measuring: meshmq_microbench (one room at a time) and meshmq_bench (a whole broker, ours or another).

find_package(CLI11 REQUIRED)
add_executable(
  meshmq_bench
  meshmq_bench/client.cpp
  meshmq_bench/connection.cpp
  meshmq_bench/histogram.cpp
  meshmq_bench/load_thread.cpp
  meshmq_bench/main.cpp
  meshmq_bench/options.cpp
  meshmq_bench/process_stats.cpp
  meshmq_bench/publisher.cpp
  meshmq_bench/report.cpp
  meshmq_bench/run.cpp
  meshmq_bench/sequence_check.cpp
  meshmq_bench/subscriber.cpp
  meshmq_bench/tls_client.cpp
  meshmq_bench/tls_setup.cpp
  meshmq_bench/websocket_client.cpp)
target_include_directories(meshmq_bench PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(meshmq_bench PRIVATE meshmq_mqtt meshmq_base fmt::fmt CLI11::CLI11 OpenSSL::SSL
                                           Threads::Threads)
meshmq_portable(meshmq_bench)

add_executable(bench_test meshmq_bench/bench_test.cpp meshmq_bench/histogram.cpp meshmq_bench/sequence_check.cpp
                          meshmq_bench/websocket_client.cpp)
target_include_directories(bench_test PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(bench_test PRIVATE meshmq_base fmt::fmt GTest::gtest_main)
set_target_properties(bench_test PROPERTIES MESHMQ_COLD ON)
set_property(GLOBAL APPEND PROPERTY MESHMQ_UNIT_TESTS bench_test)
meshmq_test(NAME unit.bench COMMAND bench_test)
set_tests_properties(unit.bench PROPERTIES LABELS unit TIMEOUT 300)

meshmq_test(NAME bench.exit_codes COMMAND Python3::Interpreter
                                          ${CMAKE_CURRENT_SOURCE_DIR}/meshmq_bench/exit_codes_test.py)
set_tests_properties(
  bench.exit_codes PROPERTIES LABELS e2e TIMEOUT 300 ENVIRONMENT "MESHMQ_BENCH=$<TARGET_FILE:meshmq_bench>")

if(NOT MESHMQ_SANITIZE)
  meshmq_test(NAME bench.workloads COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/workloads_test.py
                                           ${CMAKE_BINARY_DIR}/bin)
  meshmq_test(NAME bench.devices COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/devices.py --bin
                                         ${CMAKE_BINARY_DIR}/bin --no-peers --scale 0.01 --seconds 0.5)
  meshmq_test(NAME bench.secure COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/secure.py --bin
                                        ${CMAKE_BINARY_DIR}/bin --devices 10 --fleet 20 --rounds 1 --only MeshMQ)
  set_tests_properties(bench.workloads bench.devices bench.secure PROPERTIES LABELS e2e TIMEOUT 300)
endif()

add_executable(bare_relay EXCLUDE_FROM_ALL peers/bare_relay.cpp)
add_executable(bare_grpc EXCLUDE_FROM_ALL peers/bare_grpc.cpp)
target_link_libraries(bare_grpc PRIVATE nghttp2)

# Other compilers and processors count otherwise.
if(CMAKE_BUILD_TYPE STREQUAL "Release" AND CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64"
   AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION MATCHES "^12")
  meshmq_test(NAME bench.instructions COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/instructions.py --bin
                                              ${CMAKE_BINARY_DIR}/bin)
  meshmq_test(NAME bench.hot_functions COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/hot_functions.py --bin
                                               ${CMAKE_BINARY_DIR}/bin --check)
  set_tests_properties(bench.instructions bench.hot_functions PROPERTIES LABELS budget TIMEOUT 900)
endif()

find_package(benchmark QUIET)
if(benchmark_FOUND AND NOT MESHMQ_SANITIZE)
  add_executable(meshmq_microbench EXCLUDE_FROM_ALL micro/topic_bench.cpp micro/codec_bench.cpp
                                                    micro/rule_bench.cpp)
  target_link_libraries(meshmq_microbench PRIVATE meshmq_topic meshmq_mqtt meshmq_rule benchmark::benchmark_main)
endif()
