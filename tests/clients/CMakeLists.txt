# Programs on stock client libraries, driven by e2e/test_stock_clients.py. Without sanitizers: the libraries are not ours.
set_directory_properties(PROPERTIES COMPILE_OPTIONS "-Wall;-Wextra" LINK_OPTIONS "")

find_library(PAHO_CPP_LIBRARY paho-mqttpp3)
if(NOT PAHO_CPP_LIBRARY)
  return()
endif()

add_executable(paho_c paho_c.c)
target_link_libraries(paho_c PRIVATE paho-mqtt3cs)
target_compile_features(paho_c PRIVATE c_std_99)

add_executable(paho_cpp paho_cpp.cpp)
target_link_libraries(paho_cpp PRIVATE paho-mqttpp3 paho-mqtt3as)
