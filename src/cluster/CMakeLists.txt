meshmq_module(
  NAME cluster
  LAYER 2
  DEPS base topic mqtt
  TEST_HELPERS cluster_harness.cpp)
