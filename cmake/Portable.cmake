# meshmq_portable(PROGRAM...): the same programs once more, in build/PRESET/portable, which need nothing of the system but
# its kernel: the same objects, linked with archives (tools/link_archives.py). The target `portable` makes them all.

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
