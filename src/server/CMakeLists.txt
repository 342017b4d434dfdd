meshmq_module(
  NAME server
  LAYER 7
  DEPS access admin config discovery http mesh net rest store)
target_compile_definitions(meshmq_server PUBLIC MESHMQ_VERSION="${PROJECT_VERSION}")

add_executable(meshmq main.cpp)
target_link_libraries(meshmq PRIVATE meshmq_server)
meshmq_portable(meshmq)
