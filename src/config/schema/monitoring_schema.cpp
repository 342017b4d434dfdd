// Keys of what a node tells of itself and watches: $SYS, alarms, the machine.

#include "config/schema/assign.hpp"
#include "config/schema/schema.hpp"

namespace meshmq::config {

namespace {

template <auto Field>
void set_monitoring(Target& t, const Value& v) {
  assign(t.config.monitoring.*Field, v);
}

template <auto Field>
void alarm(Target& t, const Value& v) {
  assign(t.config.node.alarms.*Field, v);
}
void alarm_actions(Target& t, const Value& v) {
  t.config.node.alarms.log = v.text.find("log") != std::string::npos;
  t.config.node.alarms.publish = v.text.find("publish") != std::string::npos;
}

using A = node::AlarmSettings;
constexpr Range percent{1, 100};
constexpr Range report_interval{1000, INT64_MAX};

constexpr Key monitoring_table[] = {
    {"broker.sys_interval", Type::duration_s, at_once, "1m",
     "Interval for publishing version, nodes, statistics and metrics under $SYS",
     set_monitoring<&Monitoring::sys_interval>, report_interval},
    {"broker.sys_heartbeat", Type::duration_s, at_once, "30s",
     "Interval for publishing uptime and the current time under $SYS",
     set_monitoring<&Monitoring::sys_heartbeat>, report_interval},
    {"broker.sys_mosquitto_topics", Type::flag, at_once, "off",
     "Also publish mosquitto's common topics under $SYS/broker",
     set_monitoring<&Monitoring::sys_mosquitto_topics>},
    {"alarm.actions",
     Type::word,
     at_once,
     "log,publish",
     "Actions when an alarm is activated or deactivated: log it, publish it under $SYS, both or none",
     alarm_actions,
     {},
     "log,publish publish,log log publish none"},
    {"alarm.size_limit",
     Type::integer,
     at_once,
     "1000",
     "Maximum number of deactivated alarms in the history; 0: unlimited",
     alarm<&A::size_limit>,
     {0, UINT32_MAX}},
    {"alarm.validity_period", Type::duration_s, at_once, "24h",
     "How long deactivated alarms stay in the history", alarm<&A::validity_period>, report_interval},
    {"os_mon.cpu_check_interval", Type::duration_s, at_once, "60s", "Interval between CPU usage checks",
     set_monitoring<&Monitoring::cpu_check_interval>, report_interval},
    {"os_mon.cpu_high_watermark", Type::percent, at_once, "80%",
     "CPU usage above which the alarm high_cpu_usage is activated",
     set_monitoring<&Monitoring::cpu_high_watermark>, percent},
    {"os_mon.cpu_low_watermark", Type::percent, at_once, "60%",
     "CPU usage below which the alarm high_cpu_usage is deactivated",
     set_monitoring<&Monitoring::cpu_low_watermark>, percent},
    {"os_mon.mem_check_interval", Type::duration_s, at_once, "60s", "Interval between memory usage checks",
     set_monitoring<&Monitoring::mem_check_interval>, report_interval},
    {"os_mon.sysmem_high_watermark", Type::percent, at_once, "70%",
     "System memory usage above which the alarm high_system_memory_usage is activated",
     set_monitoring<&Monitoring::sysmem_high_watermark>, percent},
    {"os_mon.process_memory_high_watermark", Type::percent, at_once, "60%",
     "Share of system memory used by the process above which the alarm high_process_memory_usage is "
     "activated",
     set_monitoring<&Monitoring::procmem_high_watermark>, percent},
    {"os_mon.fd_high_watermark", Type::percent, at_once, "80%",
     "Share of the file descriptor limit above which the alarm too_many_descriptors is activated",
     set_monitoring<&Monitoring::fd_high_watermark>, percent},
    {"os_mon.listener_high_watermark", Type::percent, at_once, "95%",
     "Share of a listener's max_connections above which the alarm listener_full/<id> is activated",
     set_monitoring<&Monitoring::listener_high_watermark>, percent},
    {"os_mon.certificate_warning", Type::duration_s, at_once, "14d",
     "How long before a certificate expires the alarm certificate_expiry is activated",
     set_monitoring<&Monitoring::certificate_warning>},
    {"cluster.drift_ignore", Type::text, at_once, "",
     "Comma-separated keys that may differ between nodes without the alarm config_drift; * matches one "
     "level, ** the rest",
     set_monitoring<&Monitoring::drift_ignore>},
};

}  // namespace

std::span<const Key> monitoring_keys() {
  return monitoring_table;
}

}  // namespace meshmq::config
