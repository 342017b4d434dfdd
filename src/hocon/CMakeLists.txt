meshmq_module(
  NAME hocon
  LAYER 1
  DEPS base
  LIBS fmt::fmt)
