"""A hook server on grpcio, which prints each call as a line of JSON. js/hook_server.cjs behaves the same.

usage: server.py SETTINGS_AS_JSON, in a directory with exhook.proto
"""

import concurrent.futures
import importlib
import json
import os
import sys
import time

import grpc
from google.protobuf.json_format import MessageToDict
from grpc_tools import protoc

SETTINGS = json.loads(sys.argv[1])
protoc.main(["protoc", "-I.", "--python_out=.", "exhook.proto"])
sys.path.insert(0, ".")
pb = importlib.import_module("exhook_pb2")


def misbehave(word, context):
    if word == "error":
        context.abort(grpc.StatusCode.INTERNAL, "no database")
    while word == "hold" and context.is_active() and not os.path.exists("release"):
        time.sleep(0.01)


def publish(message, context):
    """The topic's last level says what to do. Otherwise the server's mark is appended to the payload."""
    word = message.topic.split("/")[-1]
    misbehave(word, context)
    if word == "garbage":
        return b"\x22\x7f"
    if word == "drop":
        message.headers["allow_publish"] = "false"
    if word == "move":
        message.topic, qos = message.payload.decode().split()
        message.qos = int(qos)
    message.payload += bytes(2 << 20) if word == "huge" else SETTINGS["mark"].encode()
    return pb.ValuedResponse(type="STOP_AND_RETURN" if word == "stop" else "CONTINUE", message=message)


def respond(method, request, context):
    if method == "OnProviderLoaded":
        return pb.LoadedResponse(hooks=SETTINGS["hooks"])
    if method == "OnClientAuthenticate":
        client = request.clientinfo
        misbehave(client.username, context)
        return pb.ValuedResponse(type="CONTINUE" if client.username else "IGNORE", bool_result=client.password == "pw")
    if method in ("OnClientAuthorize", "OnClientCheckAcl"):
        return pb.ValuedResponse(bool_result=not request.topic.startswith("secret"))
    return publish(request.message, context) if method == "OnMessagePublish" else b""


def handler(method):
    def serve(data, context):
        request = getattr(pb, method.input_type.name).FromString(data)
        fields = MessageToDict(request, True, preserving_proto_field_name=True)
        time.sleep(SETTINGS.get("delays", {}).get(method.name, 0))
        os.write(1, json.dumps([method.name, fields]).encode() + b"\n")
        response = respond(method.name, request, context)
        return response if isinstance(response, bytes) else response.SerializeToString()

    return grpc.unary_unary_rpc_method_handler(serve)


def main():
    service = pb.DESCRIPTOR.services_by_name["HookProvider"]
    methods = {method.name: handler(method) for method in service.methods}
    handlers = [grpc.method_handlers_generic_handler(service.full_name, methods)]
    server = grpc.server(concurrent.futures.ThreadPoolExecutor(16), handlers, options=list(SETTINGS["options"].items()))
    if SETTINGS["tls"]:
        ca, cert, key = (text.encode() for text in SETTINGS["tls"])
        server.add_secure_port(SETTINGS["address"], grpc.ssl_server_credentials([(key, cert)], ca, True))
    else:
        server.add_insecure_port(SETTINGS["address"])
    server.start()
    os.write(1, b'["ready", {}]\n')
    server.wait_for_termination()


main()
