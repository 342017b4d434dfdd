find_path(PROTOZERO_INCLUDE_DIR protozero/pbf_reader.hpp REQUIRED)

meshmq_module(
  NAME protobuf
  LAYER 1
  DEPS base)
target_include_directories(meshmq_protobuf SYSTEM PRIVATE ${PROTOZERO_INCLUDE_DIR})
