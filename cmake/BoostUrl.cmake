# Boost.URL is used header-only; its users link this one translation unit.
add_library(meshmq_boost_url STATIC ${CMAKE_SOURCE_DIR}/cmake/boost_url.cpp)
set_target_properties(meshmq_boost_url PROPERTIES MESHMQ_COLD ON)
target_compile_definitions(meshmq_boost_url PUBLIC BOOST_URL_NO_LIB)
target_link_libraries(meshmq_boost_url PUBLIC Boost::headers)
