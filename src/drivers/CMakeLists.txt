# meshmq_driver(NAME SOURCE PACKAGE): SOURCE as lib/meshmq/NAME.so beside bin/, if pkg-config knows the client library.
# Each is a component of its own, and so a Debian package of its own (cmake/Package.cmake).

find_package(PkgConfig)

function(meshmq_driver name source package)
  if(PKG_CONFIG_FOUND)
    pkg_check_modules(${name} QUIET IMPORTED_TARGET ${package})
  endif()
  if(NOT ${name}_FOUND)
    message(WARNING "pkg-config finds no ${package}: this build has no ${name} driver")
    return()
  endif()
  set(target driver_${name})
  add_library(${target} MODULE ${CMAKE_CURRENT_LIST_DIR}/${source})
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
  add_dependencies(meshmq ${target})
  install(TARGETS ${target} LIBRARY DESTINATION lib/meshmq COMPONENT ${name})
  set_property(GLOBAL APPEND PROPERTY MESHMQ_DRIVERS ${name})
endfunction()

meshmq_driver(ldap ldap.cpp "ldap;lber")
file(GLOB of_destinations CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/src/destinations/*/driver.cmake)
foreach(declaration ${of_destinations})
  include(${declaration})
endforeach()
