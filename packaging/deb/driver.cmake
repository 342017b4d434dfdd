# `cpack -D CPACK_DRIVER=pgsql` makes the package of that driver instead of the node's.
if(CPACK_DRIVER)
  list(TRANSFORM CPACK_INSTALL_CMAKE_PROJECTS REPLACE "^package$" ${CPACK_DRIVER})
  set(CPACK_PACKAGE_NAME meshmq-${CPACK_DRIVER})
  set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "clustered MQTT broker (${CPACK_DRIVER} driver)")
  set(CPACK_DEBIAN_PACKAGE_DESCRIPTION
      "MeshMQ loads this driver when an authentication backend or a sink needs it
to reach a ${CPACK_DRIVER} server.")
  set(CPACK_DEBIAN_PACKAGE_DEPENDS "meshmq (= ${CPACK_PACKAGE_VERSION})")
  set(CPACK_DEBIAN_PACKAGE_SUGGESTS "")
  set(CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA "")
endif()
