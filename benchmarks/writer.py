#!/usr/bin/env python3
"""Usage: writer.py CA CERTIFICATE KEY WRITES-A-SECOND HOST...

Writes numbered keys until SIGTERM, with four clients at each member, as API servers that ask their own one. Then it prints what became of
them. A pause is a time in which no member acknowledged a write.
"""
import base64
import http.client
import itertools
import json
import signal
import ssl
import sys
import threading
import time

ca, certificate, key, rate, *hosts = sys.argv[1:]
tls = ssl.create_default_context(cafile=ca)
tls.load_cert_chain(certificate, key)
clients = 4 * hosts
prefix = f"/written/{time.time_ns()}"
numbers = itertools.count()
acknowledged, failed = {}, []
stop = threading.Event()


def encoded(text):
    return base64.b64encode(text.encode()).decode()


def connect(host):
    return http.client.HTTPSConnection(host, 2379, context=tls, timeout=60)


def call(connection, method, **request):
    connection.request("POST", "/v3/kv/" + method, json.dumps(request).encode())
    response = connection.getresponse()
    body = response.read()
    if response.status != 200:
        raise OSError(body.decode())
    return json.loads(body)


def write(host):
    connection = connect(host)
    due = time.monotonic()
    while not stop.wait(max(0, due - time.monotonic())):
        began = time.monotonic()
        due = max(due, began - 1) + len(clients) / float(rate)
        name = encoded(f"{prefix}/{next(numbers)}")
        try:
            call(connection, "put", key=name, value=encoded(256 * "x"))
            acknowledged[name] = (began, time.monotonic())
        except (OSError, http.client.HTTPException) as why:
            failed.append(str(why))
            connection.close()


signal.signal(signal.SIGTERM, lambda *_: stop.set())
threads = [threading.Thread(target=write, args=[host]) for host in clients]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()
there = call(connect(hosts[0]), "range", key=encoded(prefix + "/"), range_end=encoded(prefix + "0"), keys_only=True)
lost = acknowledged.keys() - {entry["key"] for entry in there.get("kvs", [])}
ends = sorted(end for _, end in acknowledged.values())
print(
    f"{len(ends)} acknowledged ({len(ends) / (ends[-1] - ends[0]):.0f}/s), {len(lost)} lost, {len(failed)} failed,",
    f"longest pause {max(b - a for a, b in itertools.pairwise(ends)):.2f} s,",
    f"slowest write {max(end - began for began, end in acknowledged.values()):.2f} s",
    *failed[:1],
)
