meshmq_module(
  NAME os
  LAYER 4
  DEPS base
  LIBS Threads::Threads fmt::fmt ${CMAKE_DL_LIBS})
