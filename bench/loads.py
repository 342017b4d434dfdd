"""The rows of compare.py: a name and the arguments of meshmq_bench. Windows keep what is on its way within the shipped
queue limits of the brokers."""


def at_qos(name: str, words: str, levels: tuple[int, ...] = (0, 1)) -> dict[str, str]:
    return {f"{name}, QoS {qos}": f"{words} --qos {qos}" for qos in levels}


def with_transport(name: str, flag: str) -> dict[str, str]:
    return at_qos(f"{name}, 1 to 1", f"{PAIR} {flag}") | at_qos(f"{name}, 1 to 1000", f"{FAN_OUT} {flag}", (0,))


PAIR = "p2p --window 256"
LARGE = "p2p --payload 16384 --window 32"
FAN_OUT = "fan-out --subscribers 1000 --window 32"
FAN_IN = "fan-in --publishers 1000"
FEW = at_qos("200 pairs, 4,000/s", "p2p --pairs 200 --rate 20", (1,))

TO_MANY = at_qos("1 to 1000", FAN_OUT)
TO_ONE = (
    at_qos("1000 to 1", f"{FAN_IN} --window 4", (0,))
    | at_qos("1000 to 1", f"{FAN_IN} --window 1", (1,))
    | at_qos("16 KiB, 1 to 1", LARGE)
    | at_qos("16 KiB, 20 pairs", f"{LARGE} --pairs 20", (0,))
)
PACED = FEW | at_qos("1000 to 1, 20,000/s", f"{FAN_IN} --rate 20 --window 1", (1,))
TLS = with_transport("TLS", "--tls")
WEBSOCKET = with_transport("WebSocket", "--ws")
BETWEEN_NODES = FEW | at_qos("1 to 1", PAIR)
# With PAIR's window a node sleeps between batches. This one keeps it busy.
BETWEEN_NODES |= at_qos("1 to 1, window 4,096", "p2p --window 4096", (0,))
BETWEEN_NODES |= at_qos("16 KiB, 1 to 1", LARGE, (0,)) | at_qos("1 to 1000", FAN_OUT, (1,))
