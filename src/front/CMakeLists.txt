meshmq_module(
  NAME front
  LAYER 1
  DEPS base
  LIBS OpenSSL::Crypto ZLIB::ZLIB)
