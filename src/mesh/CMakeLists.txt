meshmq_module(
  NAME mesh
  LAYER 4
  DEPS base cluster erldist
  LIBS Boost::headers Threads::Threads)
