# cmake -D SOURCE=DIR -D OUTPUT=FILE -P WriteCommit.cmake: defines build_commit(). FILE changes only with the commit.
set(commit "")
if(EXISTS ${SOURCE}/.git)
  execute_process(COMMAND git -C ${SOURCE} rev-parse --short=12 HEAD OUTPUT_VARIABLE commit
                  OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
endif()
if(commit STREQUAL "")
  set(commit unknown)
endif()
file(CONFIGURE OUTPUT ${OUTPUT}
     CONTENT "namespace meshmq::server { const char* build_commit() { return \"${commit}\"; } }\n")
