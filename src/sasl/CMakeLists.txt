find_library(ARGON2_LIBRARY argon2 REQUIRED)
find_library(CRYPT_LIBRARY crypt REQUIRED)
find_library(IDN_LIBRARY idn REQUIRED)

meshmq_module(
  NAME sasl
  LAYER 1
  DEPS base
  LIBS OpenSSL::Crypto meshmq_sodium ${ARGON2_LIBRARY} ${CRYPT_LIBRARY} ${IDN_LIBRARY} fmt::fmt)
