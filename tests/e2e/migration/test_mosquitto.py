"""One option of mosquitto after the other: whoever comes to the translation gets what he got there."""

from support.beside_mosquitto import TLS, SideBySide
from harness import main

CONFIGURATIONS = {
    "debian": "pid_file DIR/m.pid\npersistence true\npersistence_location DIR/\nlog_dest stdout\n"
    "include_dir DIR/conf.d\n",
    "open": "listener 1883\nallow_anonymous true\n",
    "passwords": "listener 1883\nallow_anonymous false # staff only\npassword_file DIR/passwd\n",
    "guests_and_users": "listener 1883\nallow_anonymous 1\npassword_file DIR/passwd\nacl_file DIR/acl\n",
    "closed": "listener 1883\n",
    "old_style": "port 1883\nbind_address 127.0.0.1\nallow_anonymous true\n",
    "localhost": "listener 1883 localhost\nallow_anonymous true\n",
    "ipv6": "listener 1883 ::1\nallow_anonymous true\n",
    "browsers": "listener 1883\nlistener 9001\nprotocol websockets\nallow_anonymous true\n",
    "browsers_with_passwords": "listener 1883 localhost\nlistener 9001\nprotocol websockets\n"
    "password_file DIR/passwd\n",
    "each_its_own": "per_listener_settings true\nlistener 1883 127.0.0.1\nallow_anonymous true\n"
    "listener 1884\npassword_file DIR/passwd\nallow_anonymous false\n",
    "last_one_counts": "listener 1883\nallow_anonymous false\nlistener 1884\nallow_anonymous true\n",
    "tls": f"listener 8883\n{TLS}allow_anonymous true\ntls_version tlsv1.2\n",
    "tls_and_passwords": f"listener 1883 localhost\nlistener 8883\n{TLS}password_file DIR/passwd\n",
    "certificates": f"listener 8883\n{TLS}require_certificate true\nuse_identity_as_username true\n",
    "certificates_by_folder": "listener 8883\ncertfile DIR/server.pem\nkeyfile DIR/server.key\ncapath DIR/ca\n"
    "require_certificate 1\nallow_anonymous true\n",
    "secure_browsers": f"listener 1883 localhost\nlistener 9443\nprotocol websockets\n{TLS}allow_anonymous true\n",
    "site": "listener 1883\nlistener 1884\nmount_point site1/\nallow_anonymous true\n",
    "small_messages": "listener 1883\nallow_anonymous true\nmax_packet_size 100000\nmax_queued_messages 10\n",
    "bridge_in_the_middle": "listener 1883\nconnection cloud\naddress 127.0.0.1:1999\ntopic sensors/# out 1\n"
    "allow_anonymous true\nacl_file DIR/acl\npassword_file DIR/passwd\n",
}


class MosquittoTest(SideBySide):
    pass


MosquittoTest.add(CONFIGURATIONS)


if __name__ == "__main__":
    main()
