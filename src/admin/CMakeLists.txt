meshmq_module(
  NAME admin
  LAYER 4
  UNTHREADED
  DEPS node erldist
  LIBS meshmq_boost_json)
