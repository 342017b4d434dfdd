# meshmq_portable(PROGRAM...): statically linked copies of the programs in build/PRESET/portable, made from
# the same objects (tools/link_archives.py). The target `portable` makes them all.

find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_custom_target(portable)

function(meshmq_portable)
  foreach(program ${ARGN})
    set(target ${program}_portable)
    get_target_property(libraries ${program} LINK_LIBRARIES)
    add_executable(
      ${target} EXCLUDE_FROM_ALL $<TARGET_OBJECTS:${program}> ${CMAKE_SOURCE_DIR}/packaging/portable/fmt.cpp
                                 ${CMAKE_SOURCE_DIR}/packaging/portable/lookups.cpp)
    target_link_libraries(${target} PRIVATE ${libraries})
    target_link_options(${target} PRIVATE -static-pie $<TARGET_PROPERTY:${program},LINK_OPTIONS>)
    set_target_properties(
      ${target}
      PROPERTIES OUTPUT_NAME ${program}
                 UNITY_BUILD OFF
                 RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/portable
                 CXX_LINKER_LAUNCHER "${Python3_EXECUTABLE};${CMAKE_SOURCE_DIR}/tools/link_archives.py")
    add_dependencies(portable ${target})
  endforeach()
endfunction()

# meshmq_portable_dynamic(PROGRAM): libcurl needs libraries that Debian does not ship as static. So the node looks for its
# shared libraries in its own directory, and a static launcher starts it (packaging/portable/launcher.c).
function(meshmq_portable_dynamic program)
  get_target_property(libraries ${program} LINK_LIBRARIES)
  add_executable(${program}_portable EXCLUDE_FROM_ALL $<TARGET_OBJECTS:${program}>
                                     ${CMAKE_SOURCE_DIR}/packaging/portable/lookups.cpp)
  target_link_libraries(${program}_portable PRIVATE ${libraries})
  # Unlike RUNPATH, RPATH also applies to indirect dependencies, and takes precedence over LD_LIBRARY_PATH.
  target_link_options(${program}_portable PRIVATE LINKER:--disable-new-dtags $<TARGET_PROPERTY:${program},LINK_OPTIONS>)
  set_target_properties(
    ${program}_portable
    PROPERTIES OUTPUT_NAME ${program}
               UNITY_BUILD OFF
               BUILD_WITH_INSTALL_RPATH ON
               INSTALL_RPATH "$ORIGIN"
               RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/portable)
  add_executable(launcher_portable EXCLUDE_FROM_ALL ${CMAKE_SOURCE_DIR}/packaging/portable/launcher.c)
  target_link_options(launcher_portable PRIVATE -static-pie)
  set_target_properties(launcher_portable PROPERTIES OUTPUT_NAME launcher UNITY_BUILD OFF RUNTIME_OUTPUT_DIRECTORY
                                                                                          ${CMAKE_BINARY_DIR}/portable)
  add_dependencies(portable ${program}_portable launcher_portable)
endfunction()
