"""Sends concurrent requests to etcd's KV service over one gRPC connection. Requires Debian's python3-h2."""
import socket
import ssl
import sys

import h2.connection
import h2.events


def field(number, value):
    """Encodes a protobuf field, whose value is a number or bytes."""
    if isinstance(value, int):
        return varint(number << 3) + varint(value)
    return varint(number << 3 | 2) + varint(len(value)) + value


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def send_all(ca, certificate, key, host, method, requests, concurrency):
    """Takes pairs of a request of less than 16 kB and a function that receives the response."""
    tls = ssl.create_default_context(cafile=ca)
    tls.load_cert_chain(certificate, key)
    tls.set_alpn_protocols(["h2"])
    member = tls.wrap_socket(socket.create_connection((host, 2379), timeout=60), server_hostname=host)
    member.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    http = h2.connection.H2Connection()
    http.config.validate_outbound_headers = http.config.normalize_outbound_headers = False
    http.config.validate_inbound_headers = http.config.normalize_inbound_headers = False
    http.initiate_connection()
    headers = [(":method", "POST"), (":scheme", "https"), (":authority", host), (":path", "/etcdserverpb.KV/" + method), ("content-type", "application/grpc")]
    pending = {}
    upcoming = next(requests, None)
    while upcoming or pending:
        while upcoming and len(pending) < concurrency and http.outbound_flow_control_window > len(upcoming[0]) + 5:
            request, on_response = upcoming
            stream = http.get_next_available_stream_id()
            http.send_headers(stream, headers)
            http.send_data(stream, len(request).to_bytes(5, "big") + request, end_stream=True)
            pending[stream] = (bytearray(), on_response)
            upcoming = next(requests, None)
        member.sendall(http.data_to_send())
        for event in http.receive_data(member.recv(65536) or sys.exit("connection lost")):
            if isinstance(event, h2.events.DataReceived):
                http.acknowledge_received_data(event.flow_controlled_length, event.stream_id)
                pending[event.stream_id][0].extend(event.data)
            elif b"grpc-status" in (trailers := dict(getattr(event, "headers", []))):
                if trailers[b"grpc-status"] != b"0":
                    sys.exit(trailers[b"grpc-message"].decode())
                response, on_response = pending.pop(event.stream_id)
                on_response(response[5:])
