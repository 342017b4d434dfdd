meshmq_module(
  NAME bridge
  LAYER 3
  DEPS base topic mqtt sasl rule
  LIBS fmt::fmt)
