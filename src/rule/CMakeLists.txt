find_library(RE2_LIBRARY re2 REQUIRED)

meshmq_module(
  NAME rule
  LAYER 2
  DEPS base topic mqtt sasl erldist protobuf
  LIBS fmt::fmt OpenSSL::Crypto ZLIB::ZLIB ${RE2_LIBRARY})
if(TARGET rule_test)
  target_compile_definitions(rule_test PRIVATE MESHMQ_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
endif()
