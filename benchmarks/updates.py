#!/usr/bin/python3
"""Usage: updates.py CA CERTIFICATE KEY HOST COUNT CONCURRENCY

Writes COUNT values of 1.5 kB to 20,000 keys over one gRPC connection, and prints the elapsed milliseconds. Requires
Debian's python3-h2.
"""
import os
import socket
import ssl
import sys
import time

import h2.connection
import h2.events

ca, certificate, key, host = sys.argv[1:5]
count, concurrency = map(int, sys.argv[5:])
tls = ssl.create_default_context(cafile=ca)
tls.load_cert_chain(certificate, key)
tls.set_alpn_protocols(["h2"])
member = tls.wrap_socket(socket.create_connection((host, 2379), timeout=60), server_hostname=host)
member.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
http = h2.connection.H2Connection()
http.initiate_connection()
headers = [(":method", "POST"), (":scheme", "https"), (":authority", host), (":path", "/etcdserverpb.KV/Put"), ("content-type", "application/grpc")]

sent = acknowledged = 0
started = time.monotonic()
while acknowledged < count:
    while sent < min(count, acknowledged + concurrency) and http.outbound_flow_control_window > 2000:
        name = b"/registry/configmaps/benchmark/c%d" % (sent % 20000)
        # Like Kubernetes objects, the values compress to about a fifth. The bytes dc 0b encode their length.
        request = b"\x0a%c%s\x12\xdc\x0b%s" % (len(name), name, 3 * os.urandom(250).hex().encode())
        stream = http.get_next_available_stream_id()
        http.send_headers(stream, headers)
        http.send_data(stream, len(request).to_bytes(5, "big") + request, end_stream=True)
        sent += 1
    member.sendall(http.data_to_send())
    for event in http.receive_data(member.recv(65536) or sys.exit("connection lost")):
        if isinstance(event, h2.events.DataReceived):
            http.acknowledge_received_data(event.flow_controlled_length, event.stream_id)
        elif b"grpc-status" in (trailers := dict(getattr(event, "headers", []))):
            if trailers[b"grpc-status"] != b"0":
                sys.exit(trailers[b"grpc-message"].decode())
            acknowledged += 1
print(round(1000 * (time.monotonic() - started)))
