find_library(ARGON2_LIBRARY argon2 REQUIRED)
find_library(IDN_LIBRARY idn REQUIRED)

meshmq_module(
  NAME sasl
  LAYER 1
  SOURCES base64.cpp digest.cpp mosquitto_hash.cpp password_hash.cpp same_secret.cpp saslprep.cpp scram.cpp scram_message.cpp
  TESTS mosquitto_hash_test.cpp password_hash_test.cpp same_secret_test.cpp scram_test.cpp
  DEPS base
  LIBS OpenSSL::Crypto ${ARGON2_LIBRARY} ${IDN_LIBRARY} fmt::fmt)
