meshmq_module(
  NAME rule
  LAYER 2
  DEPS base topic mqtt sasl)
