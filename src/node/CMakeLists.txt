find_library(RE2_LIBRARY re2 REQUIRED)

meshmq_module(
  NAME node
  LAYER 3
  DEPS base topic mqtt front sasl broker cluster rule exhook json compression
  LIBS ${RE2_LIBRARY})
