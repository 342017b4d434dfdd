# The hardening flags of Debian 13 (dpkg-buildflags with hardening=+all), for optimized builds on every system.

option(MESHMQ_HARDEN "Harden optimized builds; turn it off only to measure the cost" ON)
if(NOT MESHMQ_HARDEN OR NOT CMAKE_BUILD_TYPE STREQUAL "Release")
  return()
endif()

add_compile_options(-fstack-protector-strong -fstack-clash-protection -Wformat -Werror=format-security)
# Fortified calls need optimization, which test programs are built without.
add_compile_options(-U_FORTIFY_SOURCE $<$<NOT:$<STREQUAL:$<TARGET_PROPERTY:MESHMQ_OPTIMIZE>,0>>:-D_FORTIFY_SOURCE=2>)
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  add_compile_options(-fcf-protection)
elseif(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
  add_compile_options(-mbranch-protection=standard)
endif()
add_link_options(LINKER:-z,relro,-z,now)
