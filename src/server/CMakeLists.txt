meshmq_module(
  NAME server
  LAYER 7
  SOURCES
    disk/backup_directory.cpp
    disk/data_dir.cpp
    disk/former_name.cpp
    disk/membership_file.cpp
    disk/node_store.cpp
    log/log_line.cpp
    log/log_output.cpp
    log/process_records.cpp
    log/repeats.cpp
    log/rotating_file.cpp
    log/trace_files.cpp
    process/daemon.cpp
    process/life_cycle.cpp
    settings/acl_source.cpp
    settings/component_settings.cpp
    settings/conf_keeper.cpp
    settings/configuration.cpp
    settings/descriptors.cpp
    settings/listener_setup.cpp
    settings/options.cpp
    settings/translate_config.cpp
    wiring/control_shell.cpp
    wiring/dashboard_pages.cpp
    wiring/former_member.cpp
    wiring/forward_bridge.cpp
    wiring/management.cpp
    wiring/node_files.cpp
    wiring/node_process.cpp
    wiring/process_host.cpp
    wiring/remote_calls.cpp
    wiring/service_manager.cpp
    wiring/statsd_push.cpp
    wiring/system_load.cpp
  TESTS
    disk/data_dir_test.cpp
    disk/former_name_test.cpp
    log/log_output_test.cpp
    log/repeats_test.cpp
    log/trace_files_test.cpp
    settings/conf_keeper_test.cpp
    settings/options_test.cpp
    wiring/dashboard_pages_test.cpp
    wiring/remote_calls_test.cpp
    wiring/service_manager_test.cpp
    wiring/system_load_test.cpp
  DEPS access admin config discovery http mesh net rest store)
target_compile_definitions(meshmq_server PUBLIC MESHMQ_VERSION="${PROJECT_VERSION}")

add_executable(meshmq main.cpp)
target_link_libraries(meshmq PRIVATE meshmq_server)
meshmq_portable(meshmq)
