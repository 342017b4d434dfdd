meshmq_module(
  NAME url
  LAYER 4
  UNTHREADED
  DEPS base
  LIBS meshmq_boost_url fmt::fmt)
