# meshmq_sodium: Argon2id from libsodium, which chooses vector instructions at run time.
#
# libsodium maps fresh memory for each hash, which costs more than the hash, and it accepts no allocator. So the
# functions are taken from its static library, with mmap and munmap renamed to those of sodium_memory.cpp. All other
# symbols become local, because libargon2 has some of the same names.

find_library(SODIUM_ARCHIVE libsodium.a REQUIRED)
# lld cannot tell the architecture from an archive alone.
find_program(GNU_LINKER ld.bfd REQUIRED)

block()
set(object ${CMAKE_BINARY_DIR}/sodium_argon2.o)
set(functions sodium_init crypto_pwhash_argon2id crypto_pwhash_argon2id_str_verify)
list(TRANSFORM functions PREPEND --undefined= OUTPUT_VARIABLE extract)
list(TRANSFORM functions PREPEND --keep-global-symbol= OUTPUT_VARIABLE keep)
add_custom_command(
  OUTPUT ${object}
  COMMAND ${GNU_LINKER} -r ${extract} ${SODIUM_ARCHIVE} -o ${object}
  COMMAND ${CMAKE_OBJCOPY} ${keep} --redefine-sym mmap=meshmq_sodium_map --redefine-sym munmap=meshmq_sodium_unmap
          ${object}
  COMMAND ${CMAKE_COMMAND} -DNM=${CMAKE_NM} -DOBJECT=${object} -P ${CMAKE_CURRENT_LIST_DIR}/CheckSodium.cmake
  DEPENDS ${SODIUM_ARCHIVE}
  VERBATIM)
add_library(meshmq_sodium STATIC ${CMAKE_SOURCE_DIR}/cmake/sodium_memory.cpp ${object})
target_include_directories(meshmq_sodium PRIVATE ${CMAKE_SOURCE_DIR}/src)
target_link_libraries(meshmq_sodium PRIVATE Threads::Threads)
endblock()
