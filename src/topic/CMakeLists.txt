find_library(RE2_LIBRARY re2 REQUIRED)

meshmq_module(
  NAME topic
  LAYER 1
  DEPS base
  LIBS ${RE2_LIBRARY})
