# meshmq_driver(NAME PACKAGE): NAME.cpp as lib/meshmq/NAME.so beside bin/, if pkg-config knows the client library.
# Each is a component of its own, and so a Debian package of its own (cmake/Package.cmake).

find_package(PkgConfig)

function(meshmq_driver name package)
  if(PKG_CONFIG_FOUND)
    pkg_check_modules(${name} QUIET IMPORTED_TARGET ${package})
  endif()
  if(NOT ${name}_FOUND)
    message(WARNING "pkg-config finds no ${package}: this build has no ${name} driver")
    return()
  endif()
  set(target driver_${name})
  add_library(${target} MODULE ${name}.cpp)
  target_link_libraries(${target} PRIVATE meshmq_driver_boundary PkgConfig::${name})
  target_link_options(${target} PRIVATE LINKER:-z,defs LINKER:--as-needed)
  set_target_properties(
    ${target}
    PROPERTIES OUTPUT_NAME ${name}
               PREFIX ""
               LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/lib/meshmq
               CXX_VISIBILITY_PRESET hidden
               UNITY_BUILD OFF
               MESHMQ_COLD ON)
  set_source_files_properties(${name}.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
  add_dependencies(meshmq ${target})
  install(TARGETS ${target} LIBRARY DESTINATION lib/meshmq COMPONENT ${name})
  set_property(GLOBAL APPEND PROPERTY MESHMQ_DRIVERS ${name})
endfunction()

meshmq_driver(pgsql "libpq>=14")
meshmq_driver(mysql "libmariadb;openssl")
meshmq_driver(ldap "ldap;lber")
meshmq_driver(mongo libmongoc-1.0)
if(TARGET driver_mongo AND CMAKE_CXX_COMPILER_ID MATCHES "Clang")
  # bson_t has its alignment on a typedef, which a template argument drops. The library allocates it aligned.
  target_compile_options(driver_mongo PRIVATE -Wno-align-mismatch)
endif()
meshmq_driver(kafka rdkafka)
