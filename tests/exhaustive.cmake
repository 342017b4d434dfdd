# The end-to-end suites of `make test-exhaustive`. Each varies a feature whose main path has a suite in `make test`.

set(exhaustive
    # Every page, theme and corner of the dashboard
    dashboard dashboard_operating dashboard_names dashboard_refusals dashboard_usability
    # Every kind of answer, mistake and value, for every destination
    sink_outcomes sink_recovery sink_mistakes sink_mistakes_sql sink_values sink_limits sink_servers_bridge
    sink_servers_http sink_servers_mongodb sink_servers_sql sink_servers_streams
    sink_examples sink_refusals sink_switchover_databases dashboard_blocking
    # Inventories of keys, secrets, alerts, remedies and file encodings
    security_keys security_keys_backends security_keys_cluster security_keys_logins secrets access_settings alerts
    remedies saved_as input_checks doctor_alarms doctor_mistakes
    # Variants of backends and hook servers
    chain_replacement changed_backends databases_by_name http_semantics exhook_faults exhook_meanings exhook_proxies
    # Comparisons with other brokers, and collections of their files
    mosquitto_compare dynsec_compare emqx5_samples
    # Further faults and sizes
    backlog_pages big_join bulk_requests chaos delayed_at_stop durable_faults failover_store failover_waves history
    late_wills partition_identity pause_minority_members queue_surplus readiness reserve_recovery return_order
    recovery short_disks slow_replay store_costs
    # The longer procedures of the manual
    manual_procedures production_cluster task_pages)
list(TRANSFORM exhaustive PREPEND e2e.)
set_property(TEST ${exhaustive} APPEND PROPERTY LABELS exhaustive)
