# Fails unless OBJECT refers to both functions of sodium_memory.cpp. objcopy ignores a symbol that it does not find,
# such as mmap in an archive that calls mmap64, and each password hash would then leak its memory.

execute_process(COMMAND ${NM} --undefined-only ${OBJECT} OUTPUT_VARIABLE symbols COMMAND_ERROR_IS_FATAL ANY)
if(NOT symbols MATCHES " meshmq_sodium_map\n" OR NOT symbols MATCHES " meshmq_sodium_unmap\n" OR symbols MATCHES " mmap")
  file(REMOVE ${OBJECT})
  message(FATAL_ERROR "The mmap and munmap of libsodium.a were not both renamed; see cmake/Sodium.cmake")
endif()
