# Headers of the standard library, fmt and GoogleTest are compiled once in a tree, not in each unit.
#
# g++ finds precompiled.hpp.gch on the include path by itself, and reads the plain header where its flags do not fit.
# So ccache sees only text and clones keep sharing it, which target_precompile_headers() would prevent.

# meshmq_precompiled(KIND COLD LIBRARIES...): the target precompiled_KIND, with the flags of its users.
function(meshmq_precompiled kind cold)
  set(directory ${CMAKE_BINARY_DIR}/precompiled/${kind})
  set(header ${directory}/precompiled.hpp)
  configure_file(${CMAKE_SOURCE_DIR}/cmake/precompiled.hpp.in ${header} COPYONLY)
  set_source_files_properties(${header} PROPERTIES LANGUAGE CXX COMPILE_OPTIONS -xc++-header)
  add_library(header_${kind} OBJECT EXCLUDE_FROM_ALL ${header})
  target_link_libraries(header_${kind} PRIVATE ${ARGN})
  set_target_properties(header_${kind} PROPERTIES MESHMQ_COLD ${cold} UNITY_BUILD OFF CXX_COMPILER_LAUNCHER "")
  add_custom_command(
    OUTPUT ${header}.gch
    COMMAND ${CMAKE_COMMAND} -E create_symlink $<TARGET_OBJECTS:header_${kind}> ${header}.gch
    DEPENDS header_${kind} $<TARGET_OBJECTS:header_${kind}>)
  add_custom_target(precompiled_${kind} DEPENDS ${header}.gch)
endfunction()

# meshmq_use_precompiled(DIRECTORY): for the programs and archives below it that link a module.
function(meshmq_use_precompiled directory)
  get_directory_property(targets DIRECTORY ${directory} BUILDSYSTEM_TARGETS)
  list(FILTER targets EXCLUDE REGEX "_portable$")
  foreach(target ${targets})
    get_target_property(type ${target} TYPE)
    get_target_property(libraries ${target} LINK_LIBRARIES)
    get_target_property(cold ${target} MESHMQ_COLD)
    get_target_property(level ${target} MESHMQ_OPTIMIZE)
    get_target_property(options ${target} COMPILE_OPTIONS)
    if(NOT type MATCHES "EXECUTABLE|STATIC_LIBRARY|OBJECT_LIBRARY" OR NOT libraries MATCHES "meshmq_")
      continue()
    elseif(options MATCHES "inline" AND NOT MESHMQ_SANITIZE)
      # A precompiled header may bring its own settings of the optimiser.
      continue()
    elseif(cold AND libraries MATCHES "GTest")
      set(kind tests)
    elseif(level)
      set(kind O${level})
    elseif(NOT cold)
      set(kind product)
    else()
      continue()
    endif()
    target_include_directories(${target} PRIVATE ${CMAKE_BINARY_DIR}/precompiled/${kind})
    target_compile_options(${target} PRIVATE "SHELL:-include precompiled.hpp")
    add_dependencies(${target} precompiled_${kind})
  endforeach()
  get_directory_property(below DIRECTORY ${directory} SUBDIRECTORIES)
  foreach(next ${below})
    meshmq_use_precompiled(${next})
  endforeach()
endfunction()

# The debug build uses none, so that missing includes are detected.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_UNITY_BUILD)
  meshmq_precompiled(product OFF fmt::fmt)
  meshmq_precompiled(tests ON fmt::fmt GTest::gtest)
  if(CMAKE_BUILD_TYPE STREQUAL "Release")
    meshmq_optimize_less(0 header_tests)
    foreach(level 1 g)
      meshmq_precompiled(O${level} OFF fmt::fmt)
      meshmq_optimize_less(${level} header_O${level})
    endforeach()
  endif()
  meshmq_use_precompiled(${CMAKE_SOURCE_DIR})
endif()
