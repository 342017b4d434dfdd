"""Whole configurations as people write them for mosquitto, beside their translations."""

from support.beside_mosquitto import TLS, SideBySide
from harness import main

KEPT = "persistence true\npersistence_location DIR/\nlog_dest stdout\n"
CERTIFICATE = "certfile DIR/server.pem\nkeyfile DIR/server.key\n"

CONFIGURATIONS = {
    "house": "protocol mqtt\nlog_type error\nlog_type warning\n"
    f"{KEPT}password_file DIR/passwd\nacl_file DIR/acl\nlistener 1883\nprotocol mqtt\nlistener 1884\n"
    f"protocol websockets\nlistener 8883\nprotocol mqtt\ncafile DIR/server.pem\n{CERTIFICATE}"
    f"require_certificate false\nlistener 8884\nprotocol websockets\ncafile DIR/server.pem\n{CERTIFICATE}",
    "container": f"{KEPT}listener 1883\n\n## Authentication ##\nallow_anonymous false\npassword_file DIR/passwd\n",
    "container_open": f"{KEPT}log_type all\nlog_timestamp true\nconnection_messages true\nlistener 1883 0.0.0.0\n"
    "allow_anonymous true\n",
    "doors_of_their_own": "per_listener_settings true\nlistener 1883\nallow_anonymous false\n"
    "password_file DIR/passwd\n\nlistener 9001\nprotocol websockets\n#allow_anonymous true\n"
    f"password_file DIR/passwd\n\nlistener 9002\nprotocol websockets\npassword_file DIR/passwd\n{TLS}",
    "said_before_the_listeners": "per_listener_settings true\nallow_anonymous false\npassword_file DIR/passwd\n"
    "acl_file DIR/acl\nlistener 9001\nprotocol websockets\nrequire_certificate false\nallow_anonymous true\n",
    "door_for_each_way": "per_listener_settings true\nlistener 1883\nallow_anonymous true\nset_tcp_nodelay true\n"
    f"listener 1884\npassword_file DIR/passwd\nlistener 8883\nallow_anonymous true\n{TLS}"
    f"listener 8884\nallow_anonymous true\n{TLS}require_certificate true\n",
    "some_by_certificate": "allow_anonymous false\nlog_type all\npassword_file DIR/passwd\nlistener 1883\n"
    f"listener 8883\n{TLS}listener 8884\n{TLS}require_certificate true\nuse_identity_as_username true\n",
    "rules_behind_a_listener": f"listener 1883\nlistener 8883\nacl_file DIR/acl\nprotocol mqtt\n{TLS}"
    "require_certificate false\npassword_file DIR/passwd\n",
    "behind_a_tunnel": "listener 1883 127.0.0.1\nprotocol mqtt\nlistener 8000 127.0.0.1\nprotocol websockets\n"
    "allow_anonymous false\npassword_file DIR/passwd\n",
    "public_certificate": "allow_anonymous false\npassword_file DIR/passwd\nlistener 1883 127.0.0.1\nprotocol mqtt\n"
    f"listener 8883 0.0.0.0\n{CERTIFICATE}cafile DIR/ca/ca.pem\nlistener 8443 0.0.0.0\nprotocol websockets\n{TLS}",
    "machines_with_certificates": f"listener 8883 localhost\ntls_version tlsv1.2\n{TLS}require_certificate true\n"
    "use_identity_as_username true\nacl_file DIR/acl\n",
    "everything_for_everybody": "listener 1883 0.0.0.0\nallow_anonymous true\nacl_file DIR/everything\n",
    "rules_to_come": "listener 1883\nallow_anonymous true\nacl_file DIR/nothing\n",
    "of_the_first_version": "port 1883\nmax_inflight_messages 40\nmax_queued_messages 200\nautosave_interval 1800\n"
    "sys_interval 10\nallow_anonymous true\nlistener 9001\nprotocol websockets\n",
    "included": "pid_file DIR/m.pid\ninclude_dir DIR/included\n",
    "local_with_passwords": f"{KEPT}password_file DIR/passwd\nallow_anonymous false\n",
    "names_are_ids": "listener 1883\nallow_anonymous false\npassword_file DIR/passwd\nuse_username_as_clientid true\n",
    "field_devices": "listener 1883\nallow_anonymous true\nmax_keepalive 600\npersistent_client_expiration 1d\n"
    "queue_qos0_messages true\nmessage_size_limit 0\nmax_connections 500\nupgrade_outgoing_qos true\n",
    "least_quality": "listener 1883\nallow_anonymous true\nmax_qos 0\nretain_available false\n"
    "auto_id_prefix thing-\nallow_zero_length_clientid true\n",
    "socket_and_port": "listener 0 DIR/m.sock\nlistener 1883 127.0.0.1\nallow_anonymous true\n",
    "tenants": "per_listener_settings true\nlistener 1883\nmount_point a/\nallow_anonymous true\n"
    "listener 1884 127.0.0.1\nmount_point b/\npassword_file DIR/passwd\n",
}


class WholeConfigurations(SideBySide):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        (cls.files / "everything").write_text("pattern readwrite #\n")
        (cls.files / "nothing").touch()
        (cls.files / "included").mkdir()
        (cls.files / "included/default.conf").write_text(
            f"listener 1883\nallow_anonymous false\npassword_file {cls.files}/passwd\n"
        )


WholeConfigurations.add(CONFIGURATIONS)


if __name__ == "__main__":
    main()
