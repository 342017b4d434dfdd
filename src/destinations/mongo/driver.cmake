meshmq_driver(mongo driver.cpp libmongoc-1.0)
if(TARGET driver_mongo AND CMAKE_CXX_COMPILER_ID MATCHES "Clang")
  # bson_t has its alignment on a typedef, which a template argument drops. The library allocates it aligned.
  target_compile_options(driver_mongo PRIVATE -Wno-align-mismatch)
endif()
