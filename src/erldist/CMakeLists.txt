meshmq_module(
  NAME erldist
  LAYER 1
  DEPS base
  LIBS OpenSSL::Crypto)
