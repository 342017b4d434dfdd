# Flags for every file.

option(MESHMQ_WERROR "Warnings are errors: for developers and CI, since a new compiler brings new warnings" OFF)
option(MESHMQ_COVERAGE "Count executed lines for gcov" OFF)
set(MESHMQ_FUZZ OFF CACHE BOOL "Only the pure libraries and the fuzzers; needs clang")
set(MESHMQ_SANITIZE "" CACHE STRING "Sanitizers, as -fsanitize= takes them")

find_program(CCACHE_PROGRAM ccache)
if(CCACHE_PROGRAM AND NOT MESHMQ_COVERAGE)
  # Clones and worktrees share one cache: its keys contain no absolute paths.
  set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_BASEDIR=${CMAKE_SOURCE_DIR} CCACHE_NOHASHDIR=1 ${CCACHE_PROGRAM})
endif()

# Unity files include by absolute paths, which __FILE__ would carry into the program and into ccache's keys.
add_compile_options(-fmacro-prefix-map=${CMAKE_SOURCE_DIR}/=)

# Line tables and the build ID let addr2line resolve a crash report. Their paths are relative to the source tree.
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -g1 -ffunction-sections")
add_compile_options(
  "$<$<CONFIG:Release>:-fdebug-prefix-map=${CMAKE_SOURCE_DIR}/=;-fdebug-prefix-map=${CMAKE_BINARY_DIR}=.>")
add_link_options(LINKER:--build-id=sha1)
set(CMAKE_CXX_FLAGS_DEBUG "-O0 -g1")
if(CMAKE_BUILD_TYPE STREQUAL "Debug" AND NOT CMAKE_UNITY_BUILD)
  # The debug preset: with local variables.
  add_compile_options(-g)
endif()

add_compile_options(-Wall -Wextra -Wpedantic -Wshadow -Wnon-virtual-dtor -Woverloaded-virtual)
if(MESHMQ_WERROR)
  add_compile_options(-Werror)
endif()
add_compile_definitions(
  BOOST_ASIO_NO_DEPRECATED BOOST_ASIO_DISABLE_BOOST_REGEX BOOST_ASIO_DISABLE_BOOST_DATE_TIME)

if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # g++ collects its own garbage from 128 MB on, which every unit here exceeds several times.
  add_compile_options(--param=ggc-min-heapsize=1048576)
endif()

if(CMAKE_BUILD_TYPE STREQUAL "Release" AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # g++ 12 sees overruns in std::string where there are none, depending on what it inlines. ASan finds the real ones.
  add_compile_options(-Wno-restrict -Wno-error=array-bounds -Wno-error=stringop-overread -Wno-error=stringop-overflow)
endif()

if(MESHMQ_SANITIZE)
  # Sanitized code is slow to optimise: what runs rarely (tests, command lines) is not optimised.
  add_compile_options(-fsanitize=${MESHMQ_SANITIZE} -fno-omit-frame-pointer
                      $<IF:$<BOOL:$<TARGET_PROPERTY:MESHMQ_COLD>>,-O0,-Og>)
  add_link_options(-fsanitize=${MESHMQ_SANITIZE})
  if(MESHMQ_SANITIZE MATCHES "undefined")
    add_compile_options(-fno-sanitize-recover=undefined)
    if(NOT MESHMQ_FUZZ)
      # These checks cost a third of the compile time; ASan covers them or x86 tolerates it. Fuzzers keep them.
      add_compile_options(-fno-sanitize=null,alignment,vptr,pointer-overflow)
    endif()
    if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
      # Checks as calls instead of inline code save another quarter.
      add_compile_options(--param=asan-instrumentation-with-call-threshold=0)
      # This check is off at run time unless ASAN_OPTIONS asks for it.
      add_compile_options(--param=asan-use-after-return=0)
    endif()
  endif()
  if(MESHMQ_SANITIZE MATCHES "thread" AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # g++ warns that TSan does not model atomic_thread_fence; the project uses none, Asio's are never reached.
    add_compile_options(-Wno-tsan)
  endif()
endif()
if(MESHMQ_FUZZ)
  add_compile_options(-fsanitize=fuzzer-no-link)
endif()
if(MESHMQ_COVERAGE)
  add_compile_options(--coverage -fprofile-update=atomic)
  add_link_options(--coverage)
endif()

find_program(LLD_PROGRAM ld.lld)
if(LLD_PROGRAM)
  add_link_options(-fuse-ld=lld)
endif()
