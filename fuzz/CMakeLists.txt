# One program per parser of untrusted input. Built by `make fuzz` with Clang, they search for new inputs. In the
# AddressSanitizer build they replay the known ones (replay.cpp), as the test fuzz.replay. The release build
# only links them (`make test-release`), from the same parts as Clang, to find what the lists below lack.

add_custom_target(fuzzers)
# Each of these is a few files that have nothing to do with each other.
set(CMAKE_UNITY_BUILD OFF)
if(NOT MESHMQ_FUZZ)
  add_library(fuzz_replay OBJECT replay.cpp)
endif()

# meshmq_fuzzer(NAME [DEPS modules...] [SOURCES more files...]): fuzz_NAME from NAME.cpp
function(meshmq_fuzzer NAME)
  cmake_parse_arguments(F "" "" "SOURCES;DEPS" ${ARGN})
  add_executable(fuzz_${NAME} ${NAME}.cpp ${F_SOURCES})
  target_include_directories(fuzz_${NAME} PRIVATE ${CMAKE_SOURCE_DIR}/fuzz ${CMAKE_SOURCE_DIR}/src)
  target_link_libraries(fuzz_${NAME} PRIVATE ${F_DEPS})
  if(MESHMQ_FUZZ)
    target_link_options(fuzz_${NAME} PRIVATE -fsanitize=fuzzer)
  else()
    target_link_libraries(fuzz_${NAME} PRIVATE fuzz_replay)
  endif()
  add_dependencies(fuzzers fuzz_${NAME})
endfunction()

set(src ${CMAKE_SOURCE_DIR}/src)
add_library(fuzzed_backup INTERFACE)
add_library(fuzzed_config INTERFACE)
add_library(fuzzed_jwt INTERFACE)
add_library(fuzzed_wire INTERFACE)
# Clang compiles only what the fuzzers need of the larger modules.
set(backup_sources ${src}/node/backup/inventory.cpp ${src}/node/backup/manifest.cpp
                   ${src}/node/backup/restore_rows.cpp)
set(jwt_sources ${src}/access/json_rights.cpp ${src}/access/jwt_key.cpp ${src}/access/jwt_token.cpp
                ${src}/admin/context/acl_json.cpp)
set(wire_sources
    ${src}/cluster/forwarding/forward.cpp ${src}/cluster/forwarding/forward_wire.cpp
    ${src}/cluster/contract/membership.cpp ${src}/cluster/contract/wire.cpp
    ${src}/node/replication/replica_wire.cpp ${src}/node/tables/plain_rows.cpp
    ${src}/node/exclusive/exclusive_rows.cpp ${src}/node/sessions/moves/session_wire.cpp ${src}/node/wills/will_rows.cpp)
if(MESHMQ_FUZZ)
  file(GLOB_RECURSE config_sources CONFIGURE_DEPENDS ${src}/config/*.cpp)
  list(FILTER config_sources EXCLUDE REGEX "_test\\.cpp$")
  target_sources(fuzzed_config INTERFACE ${config_sources} ${src}/url/url.cpp)
  target_link_libraries(fuzzed_config INTERFACE meshmq_boost_url)
  target_sources(fuzzed_jwt INTERFACE ${jwt_sources} ${CMAKE_SOURCE_DIR}/cmake/boost_json.cpp)
  target_sources(fuzzed_wire INTERFACE ${wire_sources})
  target_sources(fuzzed_backup INTERFACE ${backup_sources})
elseif(MESHMQ_FUZZ_LINK_CHECK)
  # The objects, because the library would bring the whole node along.
  target_sources(fuzzed_config INTERFACE $<TARGET_OBJECTS:meshmq_config>)
  target_link_libraries(fuzzed_config INTERFACE meshmq_url)
  target_sources(fuzzed_jwt INTERFACE ${jwt_sources})
  target_link_libraries(fuzzed_jwt INTERFACE meshmq_boost_json)
  target_sources(fuzzed_wire INTERFACE ${wire_sources})
  target_sources(fuzzed_backup INTERFACE ${backup_sources})
else()
  target_link_libraries(fuzzed_config INTERFACE meshmq_config)
  target_link_libraries(fuzzed_jwt INTERFACE meshmq_access)
  target_link_libraries(fuzzed_wire INTERFACE meshmq_node)
  target_link_libraries(fuzzed_backup INTERFACE meshmq_node)
  meshmq_test(NAME fuzz.replay COMMAND ${CMAKE_SOURCE_DIR}/fuzz/run.py ${CMAKE_BINARY_DIR} --replay)
  set_tests_properties(fuzz.replay PROPERTIES LABELS unit TIMEOUT 300)
endif()

meshmq_fuzzer(codec DEPS meshmq_mqtt SOURCES ${src}/mqtt/testing/packet_text.cpp)
meshmq_fuzzer(topics DEPS meshmq_topic)
meshmq_fuzzer(session DEPS meshmq_broker meshmq_rule GTest::gtest
              SOURCES ${src}/broker/testing/broker_harness.cpp ${src}/mqtt/testing/packet_text.cpp)
meshmq_fuzzer(proxy_header DEPS meshmq_front)
meshmq_fuzzer(scram DEPS meshmq_sasl)
meshmq_fuzzer(websocket DEPS meshmq_front)
meshmq_fuzzer(erlang DEPS meshmq_erldist)
meshmq_fuzzer(cluster_wire DEPS meshmq_broker fuzzed_wire)
meshmq_fuzzer(rule_sql DEPS meshmq_rule)
meshmq_fuzzer(sparkplug DEPS meshmq_rule)
meshmq_fuzzer(exhook DEPS meshmq_exhook)
meshmq_fuzzer(journal DEPS meshmq_broker)
meshmq_fuzzer(streams DEPS meshmq_broker)
meshmq_fuzzer(jwt DEPS meshmq_broker meshmq_sasl fuzzed_jwt)
meshmq_fuzzer(backup_manifest DEPS meshmq_compression SOURCES ${src}/node/backup/manifest.cpp)
meshmq_fuzzer(backup_rows DEPS meshmq_broker meshmq_compression fuzzed_backup fuzzed_wire)
meshmq_fuzzer(hocon DEPS meshmq_hocon)
meshmq_fuzzer(emqx5_export DEPS meshmq_broker meshmq_erldist meshmq_hocon meshmq_sasl meshmq_compression
              SOURCES ${src}/admin/data/emqx5_export.cpp ${src}/admin/data/emqx5_tables.cpp
                      ${src}/admin/data/mnesia_backup.cpp ${src}/admin/data/tar_archive.cpp
                      ${src}/admin/context/role_names.cpp ${src}/node/access/role_names.cpp)
meshmq_fuzzer(config DEPS meshmq_broker meshmq_front meshmq_hocon meshmq_rule meshmq_topic fuzzed_config)
meshmq_fuzzer(translations DEPS meshmq_broker meshmq_front meshmq_hocon meshmq_rule meshmq_topic fuzzed_config)

# Writes first inputs, in the encoders' own words: fuzz_seeds DIRECTORY
add_executable(
  fuzz_seeds
  seeds.cpp
  durable_seeds.cpp
  wire_seeds.cpp
  ${src}/mqtt/testing/packet_generator.cpp
  ${src}/mqtt/testing/packet_text.cpp)
target_include_directories(fuzz_seeds PRIVATE ${CMAKE_SOURCE_DIR}/fuzz)
target_link_libraries(fuzz_seeds PRIVATE meshmq_broker meshmq_erldist meshmq_protobuf fuzzed_wire)
add_dependencies(fuzzers fuzz_seeds)
