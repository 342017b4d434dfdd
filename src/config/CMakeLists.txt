meshmq_module(
  NAME config
  LAYER 5
  UNTHREADED
  SOURCES access_schema.cpp discovery_schema.cpp effect.cpp emqx_settings.cpp foreign_keys.cpp layers.cpp listener_schema.cpp load.cpp mosquitto_conf.cpp mosquitto_listener.cpp management_schema.cpp module_schema.cpp monitoring_schema.cpp nearest.cpp observation_schema.cpp run_file.cpp schema.cpp source.cpp translate_emqx.cpp translate_mosquitto.cpp value.cpp installed.cpp anonymous.cpp
    websocket_schema.cpp zone_schema.cpp
  TESTS effect_test.cpp emqx_settings_test.cpp layers_test.cpp load_test.cpp management_schema_test.cpp run_file_test.cpp source_test.cpp translate_mosquitto_test.cpp translation_test.cpp value_test.cpp anonymous_test.cpp
  DEPS front node tls)
if(TARGET config_test)
  target_compile_definitions(config_test PRIVATE MESHMQ_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
endif()
