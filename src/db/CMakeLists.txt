meshmq_module(
  NAME db
  LAYER 5
  DEPS base os tls
  LIBS Boost::headers Threads::Threads fmt::fmt ${CMAKE_DL_LIBS})

# What node and drivers share. Its version is a digest, so that a driver of other sources is refused.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS driver.hpp options.hpp)
file(MD5 ${CMAKE_CURRENT_SOURCE_DIR}/driver.hpp of_driver)
file(MD5 ${CMAKE_CURRENT_SOURCE_DIR}/options.hpp of_options)
add_library(meshmq_driver_boundary INTERFACE)
target_include_directories(meshmq_driver_boundary INTERFACE ${CMAKE_SOURCE_DIR}/src)
target_compile_definitions(
  meshmq_driver_boundary INTERFACE MESHMQ_DRIVER_BOUNDARY="${PROJECT_VERSION}-${of_driver}${of_options}")
target_link_libraries(meshmq_db PUBLIC meshmq_driver_boundary)
