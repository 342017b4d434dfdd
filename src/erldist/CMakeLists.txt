meshmq_module(
  NAME erldist
  LAYER 1
  SOURCES epmd.cpp frame.cpp handshake.cpp peer.cpp services.cpp term.cpp term_print.cpp term_text.cpp
  TESTS erldist_test.cpp term_text_test.cpp
  DEPS base
  LIBS OpenSSL::Crypto)
