meshmq_module(
  NAME base
  LAYER 0
  LIBS fmt::fmt)
