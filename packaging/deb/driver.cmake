# `cpack -D CPACK_DRIVER=pgsql` makes the package of that driver instead of the node's.
if(CPACK_DRIVER)
  list(TRANSFORM CPACK_INSTALL_CMAKE_PROJECTS REPLACE "^package$" ${CPACK_DRIVER})
  set(CPACK_PACKAGE_NAME meshmq-${CPACK_DRIVER})
  set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "clustered MQTT broker (driver for auth.${CPACK_DRIVER})")
  set(CPACK_DEBIAN_PACKAGE_DESCRIPTION
      "With this driver MeshMQ looks up users and rules in the database that the
keys auth.${CPACK_DRIVER}.* name.")
  set(CPACK_DEBIAN_PACKAGE_DEPENDS "meshmq (= ${CPACK_PACKAGE_VERSION})")
  set(CPACK_DEBIAN_PACKAGE_SUGGESTS "")
  set(CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA "")
endif()
