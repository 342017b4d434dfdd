"""Divides the table of configuration keys into sections, in the order of the schema."""

import re

# A section begins at the first key with this prefix.
SECTIONS = {
    "node.": "Node",
    "cluster.": "Cluster and replication",
    "log.": "Logging",
    "broker.shared_": "Shared subscriptions",
    "retainer.": "Retained messages",
    "module.": "Presence, delayed messages, rewrite and automatic subscriptions",
    "rule_engine.": "Rules and resources",
    "web.hook.": "Webhook plugin",
    "bridge.": "MQTT bridges",
    "exhook.": "Hook servers",
    "mq.": "Work queues",
    "mq.max_stream_count": "Streams",
    "broker.sys_": "Monitoring and alarms",
    "trace.": "Traces and topic metrics",
    "audit.": "Audit log",
    "statsd.": "StatsD",
    "dashboard.": "Dashboard, REST API and Prometheus",
    "cluster.name": "Node discovery",
    "mqtt.": "MQTT protocol",
    "zone.": "Zones: sessions, queues and rate limits",
    "allow_anonymous": "Authentication, ACL and bans",
    "auth.{jwt,": "All authentication backends",
    "auth.jwt.": "JWT authentication",
    "auth.http.": "HTTP authentication",
    "auth.pgsql.": "Database and LDAP authentication",
    "listener.": "Listeners",
    "listener.{ssl,wss}.*.certfile": "TLS listeners",
    "listener.{ws,wss}.": "WebSocket listeners",
}


def escaped(row: str) -> str:
    """Outside code, Markdown takes a placeholder such as <node> for an HTML tag, and hides it."""
    return re.sub(r"(`[^`]*`)|<", lambda match: match[1] or "&lt;", row)


def with_headings(table: str) -> str:
    header, rule, *rows = table.splitlines()
    pending = dict(SECTIONS)
    lines = []
    for row in rows:
        if prefix := next((prefix for prefix in pending if row.startswith(f"| `{prefix}")), None):
            lines += ["", f"## {pending.pop(prefix)}", "", header, rule]
        # The page explains once how durations, sizes and percentages are written.
        lines.append(escaped(re.sub(r", written like [^|]*", " ", row)))
    if pending:
        raise SystemExit(f"tools/key_sections.py: no key begins with {', '.join(pending)}")
    if lines[0]:
        raise SystemExit("tools/key_sections.py: the first key has no section")
    return "\n".join(lines[1:]) + "\n"
