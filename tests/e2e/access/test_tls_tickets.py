"""TLS session tickets in a cluster: where they resume, and where they must not."""

import ssl
import time

from harness import PATIENCE, SceneTest, eventually, main, wait_running
from mqtt_client import Client, MqttError
from pki import Authority

MAIN, CONTROL = "listener.ssl.external", "listener.ssl.control"
RESUMED, FULL, REFUSED = "resumed", "full handshake", "refused"
VERSIONS = (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3)


def listener(key, certificate, **more):
    options = {"certfile": certificate[0], "keyfile": certificate[1], **more}
    return {key: "0.0.0.0:0", **{f"{key}.{name}": value for name, value in options.items()}}


class Ticket:
    """A client that has connected to a node, with the ticket that it received."""

    def __init__(self, node, key=MAIN, version=ssl.TLSVersion.TLSv1_3, certificate=None, host=None):
        self.context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        self.context.check_hostname, self.context.verify_mode = False, ssl.CERT_NONE
        self.context.maximum_version = version
        if certificate:
            self.context.load_cert_chain(*certificate)
        self.key, self.host, self.session = key, host, None
        self.at(node, renew=True)

    def at(self, node, key=None, renew=False, connected=lambda: None):
        raw = node.host.connect("127.0.0.1", node.ports[key or self.key], timeout=PATIENCE)
        try:
            with self.context.wrap_socket(raw, session=self.session, server_hostname=self.host) as connection:
                client = Client(connection, "", 4, timeout=PATIENCE)
                client.start_connect()
                assert client.wait_connack() == 0
                connected()
                if renew:
                    self.session = connection.session
                return RESUMED if connection.session_reused else FULL
        except (ssl.SSLError, ConnectionError, MqttError):
            return REFUSED

    def wait_until_resumed(self, node):
        eventually(lambda: self.at(node) == RESUMED, f"{node.name} accepts the ticket")


class Tickets(SceneTest):
    def setUp(self):
        super().setUp()
        self.ca = Authority(self.scene.directory / "ca")
        self.server = self.ca.issue("server")
        self.mutual = {"cacertfile": self.ca.cert, "verify": "verify_peer", "fail_if_no_peer_cert": "true"}

    def node(self, joins=None, certificate=None, **options):
        """The control listener is the same everywhere. It shows when the keys have arrived."""
        settings = listener(MAIN, certificate or self.server, **options) | listener(CONTROL, self.server)
        node = self.scene.node(settings=settings).start()
        if joins:
            node.ctl("cluster", "join", joins.name)
            Ticket(joins, CONTROL).wait_until_resumed(node)
        return node

    def test_a_ticket_outlives_the_node_that_issued_it(self):
        cert, key = self.ca.issue("other", "DNS:other.example.org")
        sni = {"sni.1.certfile": cert, "sni.1.keyfile": key}
        first = self.node(**sni)
        second, third = self.node(first, **sni), self.node(first, **sni)
        tickets = [Ticket(first, version=v, host=host) for v in VERSIONS for host in (None, "other.example.org")]
        first.kill()
        self.assertEqual({ticket.at(node) for ticket in tickets for node in (second, third)}, {RESUMED})
        wait_running([first.start(), second, third])
        tickets[0].wait_until_resumed(first)
        Ticket(first).wait_until_resumed(second)

    def test_both_sides_of_a_partition_accept_new_tickets(self):
        first = self.node()
        second = self.node(first)
        Ticket(second).wait_until_resumed(first)
        second.host.unplug()
        self.assertEqual((Ticket(first).at(second), Ticket(second).at(first)), (RESUMED, RESUMED))

    def test_it_takes_membership_the_private_key_and_the_same_listener(self):
        first = self.node()
        outside, other_key = self.node(), self.node(first, self.ca.issue("server", file="another"))
        for version in VERSIONS:
            ticket = Ticket(first, version=version)
            self.assertEqual(ticket.at(first), RESUMED)
            self.assertEqual([ticket.at(outside), ticket.at(other_key), ticket.at(first, CONTROL)], [FULL] * 3)

    def test_a_node_with_other_trust_verifies_the_client_itself(self):
        optional = self.mutual | {"fail_if_no_peer_cert": "false"}
        first, device = self.node(**optional), self.ca.issue("device")
        other_ca = Authority(self.scene.directory / "other")
        for options, certificate in ((self.mutual, None), (optional | {"cacertfile": other_ca.cert}, device)):
            strict = self.node(first, **options)
            for version in VERSIONS:
                ticket = Ticket(first, version=version, certificate=certificate)
                self.assertEqual((ticket.at(first), ticket.at(strict)), (RESUMED, REFUSED))

    def test_a_client_keeps_its_name_until_its_certificate_is_revoked(self):
        options = self.mutual | {"crlfile": self.ca.revocations(), "peer_cert_as_username": "cn"}
        first, device = self.node(**options), self.ca.issue("pump-7")
        second = self.node(first, **options)
        tickets = [Ticket(first, version=version, certificate=device) for version in VERSIONS]

        def is_named():
            self.assertIn("username=pump-7", second.ctl("clients", "list").out)

        second.ctl("listeners", "reload")
        self.assertEqual([ticket.at(second, connected=is_named) for ticket in tickets], [RESUMED] * 2)
        self.ca.revocations(device[0])
        second.ctl("listeners", "reload")
        self.assertEqual([ticket.at(second) for ticket in tickets], [REFUSED] * 2)

    def assert_renewals_end(self, node, short_lived_certificate):
        def resumed_in_time():
            certificate = short_lived_certificate()
            tickets = [Ticket(node, version=version, certificate=certificate) for version in VERSIONS]
            return all(ticket.at(node, renew=True) == RESUMED for ticket in tickets) and tickets

        tickets = eventually(resumed_in_time, "the tickets resume before the expiry")
        eventually(lambda: {ticket.at(node, renew=True) for ticket in tickets} == {REFUSED}, "the client is refused")

    def test_renewed_tickets_expire_with_the_certificate(self):
        def issue():
            end = time.strftime("%Y%m%d%H%M%SZ", time.gmtime(time.time() + 4))
            return self.ca.issue("device", dates=["-enddate", end])

        self.assert_renewals_end(self.node(**self.mutual), issue)

    def test_renewed_tickets_expire_with_the_revocation_list(self):
        crl, device = self.ca.revocations(), self.ca.issue("device")
        node = self.node(crlfile=crl, **self.mutual)

        def shorten_list():
            self.ca.openssl("ca", "-config", self.ca.config, "-gencrl", "-crlsec", 4, "-out", crl)
            node.ctl("listeners", "reload")
            return device

        self.assert_renewals_end(node, shorten_list)


if __name__ == "__main__":
    main()
