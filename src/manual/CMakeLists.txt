meshmq_module(
  NAME manual
  LAYER 8
  UNTHREADED
  DEPS admin config server)

# Writes what packages hold beside the programs, from the tables that the programs obey.
add_executable(meshmq_write_manual main.cpp)
target_link_libraries(meshmq_write_manual PRIVATE meshmq_manual)
