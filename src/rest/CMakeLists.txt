find_library(RE2_LIBRARY re2 REQUIRED)

meshmq_module(
  NAME rest
  LAYER 6
  SOURCES
    about_routes.cpp
    access_routes.cpp
    account_routes.cpp
    alarm_routes.cpp
    body.cpp
    call_audit.cpp
    client_filter.cpp
    client_routes.cpp
    cluster_routes.cpp
    config_routes.cpp
    counter_routes.cpp
    credentials.cpp
    feed.cpp
    data_routes.cpp
    gather.cpp
    listener_routes.cpp
    live_report.cpp
    module_routes.cpp
    node_routes.cpp
    office.cpp
    openapi.cpp
    paging.cpp
    prometheus.cpp
    publish_routes.cpp
    rate_history.cpp
    report.cpp
    retained_routes.cpp
    route.cpp
    routing_routes.cpp
    schema.cpp
    shapes.cpp
    subscription_routes.cpp
    tokens.cpp
    trace_routes.cpp
    watch_routes.cpp
  TESTS call_audit_test.cpp credentials_test.cpp feed_test.cpp hostile_test.cpp office_test.cpp prometheus_test.cpp rate_history_test.cpp report_test.cpp route_test.cpp
  DEPS admin http
  LIBS meshmq_boost_json ${RE2_LIBRARY})
# Its rows are named as what they describe, as the functions of the others are.
set_source_files_properties(shapes.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
