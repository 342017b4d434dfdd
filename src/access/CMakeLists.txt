find_library(RE2_LIBRARY re2 REQUIRED)

meshmq_module(
  NAME access
  LAYER 6
  UNTHREADED
  DEPS admin node rule config base topic erldist front broker db http tls sasl
  LIBS fmt::fmt meshmq_boost_json ${RE2_LIBRARY})
if(TARGET access_test)
  target_compile_definitions(access_test PRIVATE MESHMQ_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
endif()
