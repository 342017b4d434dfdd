"""Prints a key and tokens of PyJWT for each algorithm, as JSON. Debian's own Python runs this, since it has PyJWT."""

import json

import jwt
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat


def issue(algorithm, key):
    jwk = json.loads(jwt.algorithms.get_default_algorithms()[algorithm].to_jwk(key.public_key()))
    return {
        "jwk": jwk | {"kid": algorithm, "alg": algorithm},
        "pem": key.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo).decode(),
        "token": jwt.encode({"sub": "ann"}, key, algorithm, {"kid": algorithm}),
        "without_kid": jwt.encode({"sub": "ann"}, key, algorithm),
    }


keys = dict.fromkeys(("RS256", "RS384", "RS512", "PS256", "PS384", "PS512"), rsa.generate_private_key(65537, 2048))
for name, curve in (("ES256", ec.SECP256R1), ("ES384", ec.SECP384R1), ("ES512", ec.SECP521R1)):
    keys[name] = ec.generate_private_key(curve())
keys["EdDSA"] = ed25519.Ed25519PrivateKey.generate()
print(json.dumps({algorithm: issue(algorithm, key) for algorithm, key in keys.items()}))
