# The checks of our style and of the layers, and the end-to-end tests. Unit tests stand with their rooms.

find_package(Python3 REQUIRED COMPONENTS Interpreter)

function(meshmq_tidy_test NAME)
  add_test(NAME tidy.${NAME} COMMAND ${Python3_EXECUTABLE} ${ARGN})
  set_tests_properties(tidy.${NAME} PROPERTIES LABELS tidy TIMEOUT 60)
endfunction()

get_property(pure_targets GLOBAL PROPERTY MESHMQ_PURE_TARGETS)
list(TRANSFORM pure_targets REPLACE "(.+)" "$<TARGET_FILE:\\1>" OUTPUT_VARIABLE pure_archives)
meshmq_tidy_test(layers ${CMAKE_SOURCE_DIR}/tools/check_layers.py)
meshmq_tidy_test(style ${CMAKE_SOURCE_DIR}/tools/check_style.py)
meshmq_tidy_test(style_self_test ${CMAKE_SOURCE_DIR}/tools/check_style.py --self-test)
meshmq_tidy_test(wire_doc ${CMAKE_SOURCE_DIR}/tools/check_wire_doc.py)
meshmq_tidy_test(purity ${CMAKE_SOURCE_DIR}/tools/check_purity.py ${pure_archives})

add_executable(config_keys config_keys.cpp)
target_link_libraries(config_keys PRIVATE meshmq_config)
meshmq_tidy_test(config_doc ${CMAKE_SOURCE_DIR}/tools/check_config_doc.py $<TARGET_FILE:config_keys>)
meshmq_tidy_test(dashboard_texts ${CMAKE_SOURCE_DIR}/tools/check_dashboard_texts.py $<TARGET_FILE:config_keys>)

add_executable(rest_reference rest_reference.cpp)
target_link_libraries(rest_reference PRIVATE meshmq_rest)
meshmq_tidy_test(rest_doc ${CMAKE_SOURCE_DIR}/tools/check_rest_doc.py $<TARGET_FILE:rest_reference>)

meshmq_tidy_test(cli_doc ${CMAKE_SOURCE_DIR}/tools/check_cli_doc.py $<TARGET_FILE:meshmq_write_manual>)
meshmq_tidy_test(manual ${CMAKE_SOURCE_DIR}/tools/check_manual.py $<TARGET_FILE:meshmq_write_manual>
                 $<TARGET_FILE:meshmq> $<TARGET_FILE:meshmq_ctl>)

meshmq_tidy_test(conformance_doc ${CMAKE_SOURCE_DIR}/tools/check_conformance.py)
meshmq_tidy_test(conformance_doc_self_test ${CMAKE_SOURCE_DIR}/tools/check_conformance.py --self-test)

meshmq_tidy_test(links ${CMAKE_SOURCE_DIR}/tools/check_links.py)
meshmq_tidy_test(links_self_test ${CMAKE_SOURCE_DIR}/tools/check_links.py --self-test)

meshmq_tidy_test(chart ${CMAKE_SOURCE_DIR}/tools/check_chart.py)
meshmq_tidy_test(chart_self_test ${CMAKE_SOURCE_DIR}/tools/check_chart.py --self-test)
meshmq_tidy_test(containers ${CMAKE_SOURCE_DIR}/tools/check_containers.py $<TARGET_FILE:meshmq>)

add_subdirectory(conformance)

# meshmq_e2e_test(NAME [threads]): tests/e2e/test_<NAME>.py against the binaries of this build.
# `threads` names what the thread sanitizer runs too.
function(meshmq_e2e_test NAME)
  add_test(NAME e2e.${NAME} COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/e2e/test_${NAME}.py)
  set_tests_properties(
    e2e.${NAME} PROPERTIES LABELS "e2e;${ARGN}" TIMEOUT 600 ENVIRONMENT "MESHMQ_BIN=${CMAKE_BINARY_DIR}/bin")
endfunction()

meshmq_e2e_test(seed_scenario threads)
meshmq_e2e_test(walkthrough)
meshmq_e2e_test(manual)
meshmq_e2e_test(erlang_node)
meshmq_e2e_test(crash_restart threads)
meshmq_e2e_test(refusals)
meshmq_e2e_test(scripts)
meshmq_e2e_test(life_cycle)
meshmq_e2e_test(migration)
meshmq_e2e_test(operators)
meshmq_e2e_test(qos_sessions threads)
meshmq_e2e_test(overload)
meshmq_e2e_test(big_join)
meshmq_e2e_test(takeover threads)
meshmq_e2e_test(cluster_start)
meshmq_e2e_test(discovery)
meshmq_e2e_test(k8s)
meshmq_e2e_test(observe)
meshmq_e2e_test(shared threads)
meshmq_e2e_test(tls threads)
meshmq_e2e_test(dist_tls threads)
meshmq_e2e_test(stock_clients)
meshmq_e2e_test(websocket)
meshmq_e2e_test(listeners)
meshmq_e2e_test(access threads)
meshmq_e2e_test(auth_http)
meshmq_e2e_test(auth_jwt)
meshmq_e2e_test(http_semantics)
meshmq_e2e_test(emqx_import)
meshmq_e2e_test(monitoring)
meshmq_e2e_test(rest)
meshmq_e2e_test(roles)
meshmq_e2e_test(limits)
meshmq_e2e_test(dashboard)
meshmq_e2e_test(conf)
meshmq_e2e_test(mosquitto)
meshmq_e2e_test(mosquitto_compare)
meshmq_e2e_test(saved_as)
meshmq_e2e_test(databases)
meshmq_e2e_test(devices)
meshmq_e2e_test(contracts)
meshmq_e2e_test(installing)
meshmq_e2e_test(extensions)
meshmq_e2e_test(storage threads)
meshmq_e2e_test(durable threads)
meshmq_e2e_test(durable_faults)
meshmq_e2e_test(backlog)
meshmq_e2e_test(earlier_data)
meshmq_e2e_test(session_zones)
meshmq_e2e_test(failover)
meshmq_e2e_test(history)
meshmq_e2e_test(wills threads)
meshmq_e2e_test(evacuation threads)
# The longest begin first, so that none is left to run alone.
set_tests_properties(e2e.databases e2e.discovery e2e.storage PROPERTIES COST 200)

add_test(NAME e2e.chaos COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/cluster/chaos.py --seconds 12 split)
set_tests_properties(e2e.chaos PROPERTIES LABELS e2e TIMEOUT 240 ENVIRONMENT "MESHMQ_BIN=${CMAKE_BINARY_DIR}/bin")

add_subdirectory(clients)

# What `make check` builds: unit tests, and the programs that the checks of documents ask.
get_property(unit_tests GLOBAL PROPERTY MESHMQ_UNIT_TESTS)
add_custom_target(checks DEPENDS ${unit_tests} config_keys rest_reference meshmq_write_manual meshmq meshmq_ctl)

# What `make test` builds under the thread sanitizer: rooms with threads, and the server for the tests marked so.
get_property(threaded_tests GLOBAL PROPERTY MESHMQ_THREADED_TESTS)
set(threaded_programs)
foreach(program meshmq meshmq_ctl)
  if(TARGET ${program})
    list(APPEND threaded_programs ${program})
  endif()
endforeach()
add_custom_target(threaded_tests DEPENDS ${threaded_tests} ${threaded_programs})
