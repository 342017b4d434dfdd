meshmq_module(
  NAME exhook
  LAYER 2
  DEPS base topic mqtt protobuf
  LIBS fmt::fmt)
