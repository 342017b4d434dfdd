# No module of its own: its library would be named like the program.
add_library(meshmq_ctl_request STATIC broker_url.cpp help.cpp request.cpp retained_parts.cpp retained_reader.cpp table.cpp)
target_link_libraries(meshmq_ctl_request PUBLIC meshmq_admin meshmq_config meshmq_mesh meshmq_url)

add_executable(meshmq_ctl ask.cpp ask_for_table.cpp broker_socket.cpp import_from_broker.cpp main.cpp retained_fetch.cpp
                          save_bundle.cpp backup_attempt.cpp backup_draft.cpp take_backup.cpp)
target_link_libraries(meshmq_ctl PRIVATE meshmq_ctl_request meshmq_net meshmq_os)
meshmq_portable(meshmq_ctl)

add_executable(ctl_test broker_url_test.cpp help_test.cpp request_test.cpp retained_parts_test.cpp retained_reader_test.cpp
                        table_test.cpp)
target_link_libraries(ctl_test PRIVATE meshmq_ctl_request GTest::gtest_main)
set_target_properties(ctl_test PROPERTIES MESHMQ_COLD ON)
set_property(GLOBAL APPEND PROPERTY MESHMQ_UNIT_TESTS ctl_test)
meshmq_test(NAME unit.ctl COMMAND ctl_test)
set_tests_properties(unit.ctl PROPERTIES LABELS unit TIMEOUT 60)
