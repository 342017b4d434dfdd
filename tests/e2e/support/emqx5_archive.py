"""Writes archives in the format of EMQX 5's `data export`. In terms, a str is an atom and bytes are a binary."""

import hashlib
import io
import struct
import tarfile

ATTRIBUTES = {
    "emqx_authn_mnesia": "user_id password_hash salt is_superuser",
    "emqx_authn_scram_mnesia": "user_id stored_key server_key salt is_superuser",
    "emqx_acl": "who rules",
    "emqx_banned_rules": "who by reason at until",
    "emqx_app": "name api_key api_secret_hash enable extra expired_at created_at",
    "emqx_admin": "username pwdhash description role extra",
    "emqx_retainer_message": "topic msg expiry_time",
}


def term(value):
    if isinstance(value, str):
        return bytes([119, len(value)]) + value.encode()
    if isinstance(value, bytes):
        return struct.pack(">BI", 109, len(value)) + value
    if isinstance(value, int):
        return struct.pack("<BBBQ", 110, 8, 0, value)
    if isinstance(value, tuple):
        return bytes([104, len(value)]) + b"".join(map(term, value))
    if isinstance(value, dict):
        return struct.pack(">BI", 116, len(value)) + b"".join(term(key) + term(item) for key, item in value.items())
    return struct.pack(">BI", 108, len(value)) + b"".join(map(term, value)) + b"j"


def frame(value):
    body = b"\x83" + term(value)
    size = struct.pack(">I", len(body))
    return size + b"bWLA" + (hashlib.md5(size).digest() if len(body) >= 65528 else b"") + body


def table(name, rows):
    schema = ("schema", name, [("attributes", ATTRIBUTES.get(name, "key value").split())])
    terms = [("log_header",), schema, *((name, *row) for row in rows)]
    return b"\x01\x02\x03\x04cXM\x0b" + b"".join(map(frame, terms))


def pack(files, directory="export", mode="w:gz", form=tarfile.USTAR_FORMAT):
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode=mode, format=form) as tar:
        for name, content in files.items():
            entry = tarfile.TarInfo(f"{directory}/{name}")
            entry.size = len(content)
            tar.addfile(entry, io.BytesIO(content))
    return out.getvalue()


def export_files(config="", **tables):
    files = {"META.hocon": b'version = "5.8.9"', "cluster.hocon": config.encode()}
    return files | {f"mnesia/{name}": table(name, rows) for name, rows in tables.items()}


def user(name, chain="mqtt:global"):
    """The password is the name, hashed as by default."""
    return (chain, name.encode()), hashlib.sha256(f"salt{name}".encode()).hexdigest().encode(), b"salt", "false"


def account_hash(password):
    return b"1a2b" + hashlib.sha256(b"1a2b" + password).digest()


def retained(topic, payload, expiry=0, properties=None):
    headers = {"properties": properties or {}}
    return [topic], ("message", b"", 1, b"c", {}, headers, topic, payload, 1750000000000, {}), expiry
