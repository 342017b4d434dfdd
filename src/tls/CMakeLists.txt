meshmq_module(
  NAME tls
  LAYER 4
  DEPS base
  LIBS OpenSSL::SSL fmt::fmt)
