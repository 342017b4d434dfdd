find_library(RE2_LIBRARY re2 REQUIRED)

meshmq_module(
  NAME access
  LAYER 6
  UNTHREADED
  DEPS node config base topic erldist front broker http tls sasl
  LIBS fmt::fmt meshmq_boost_json ${RE2_LIBRARY})
if(TARGET access_test)
  target_compile_definitions(access_test PRIVATE MESHMQ_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
endif()

# What node and drivers share. Its version is a digest, so that a driver of other sources is refused.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS db/driver.hpp db/options.hpp)
file(MD5 ${CMAKE_CURRENT_SOURCE_DIR}/db/driver.hpp of_driver)
file(MD5 ${CMAKE_CURRENT_SOURCE_DIR}/db/options.hpp of_options)
add_library(meshmq_driver_boundary INTERFACE)
target_include_directories(meshmq_driver_boundary INTERFACE ${CMAKE_SOURCE_DIR}/src)
target_compile_definitions(
  meshmq_driver_boundary INTERFACE MESHMQ_DRIVER_BOUNDARY="${PROJECT_VERSION}-${of_driver}${of_options}")
target_link_libraries(meshmq_access PRIVATE meshmq_driver_boundary)
target_link_libraries(access_test PRIVATE meshmq_driver_boundary)
