meshmq_module(
  NAME segments
  LAYER 4
  DEPS base broker node)
