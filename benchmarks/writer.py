#!/usr/bin/python3
"""Usage: writer.py CA CERTIFICATE KEY WRITES-PER-SECOND HOST...

Writes numbered keys over gRPC until SIGTERM, for at most an hour, and then prints statistics. Writes rotate among
the connected members, like API servers that each use their local member. The writer does not wait for earlier
responses and never retries. A pause is a period in which no member acknowledged a write. Requires Debian's
python3-h2.

If UNTIL_OUTAGE is set, the writer stops writing for good when it has lost the connections to all members.
"""
import asyncio
import collections
import itertools
import os
import re
import signal
import ssl
import sys
import time

import h2.config
import h2.connection
import h2.events
import h2.exceptions

ca, certificate, key, rate, *hosts = sys.argv[1:]
tls = ssl.create_default_context(cafile=ca)
tls.load_cert_chain(certificate, key)
tls.set_alpn_protocols(["h2"])
prefix = b"/written/%d" % time.time_ns()
members, acknowledged, failed = {}, {}, []


class Member(asyncio.Protocol):
    def __init__(self, host):
        self.host, self.calls, self.closed = host, {}, asyncio.Event()
        self.http = h2.connection.H2Connection(h2.config.H2Configuration(header_encoding="ascii"))

    def connection_made(self, transport):
        self.transport = transport
        self.http.initiate_connection()
        members[self.host] = self

    def connection_lost(self, _):
        del members[self.host]
        for response, _ in self.calls.values():
            response.set_exception(OSError("connection lost"))
        self.closed.set()

    def data_received(self, data):
        try:
            events = self.http.receive_data(data)
        except h2.exceptions.ProtocolError:
            return self.transport.abort()
        for event in events:
            if isinstance(event, h2.events.ConnectionTerminated):
                self.transport.abort()
            elif isinstance(event, h2.events.DataReceived):
                self.calls[event.stream_id][1].append(event.data)
                self.http.acknowledge_received_data(event.flow_controlled_length, event.stream_id)
            elif "grpc-status" in (headers := dict(getattr(event, "headers", []))):
                response, parts = self.calls.pop(event.stream_id)
                if headers["grpc-status"] == "0":
                    response.set_result(b"".join(parts))
                else:
                    response.set_exception(OSError(headers["grpc-message"]))
        self.transport.write(self.http.data_to_send())

    def call(self, method, first, second):
        """Sends a request that has two short fields, and returns a future for the response."""
        request = b"\x0a%c%s\x12%c%s" % (len(first), first, len(second), second)
        stream, response = self.http.get_next_available_stream_id(), asyncio.Future()
        where = [(":method", "POST"), (":scheme", "https"), (":authority", self.host), (":path", "/etcdserverpb.KV/" + method)]
        self.http.send_headers(stream, [*where, ("content-type", "application/grpc"), ("grpc-timeout", "34S")])
        self.http.send_data(stream, len(request).to_bytes(5, "big") + request, end_stream=True)
        self.transport.write(self.http.data_to_send())
        self.calls[stream] = (response, [])
        return response


async def stay_connected(host):
    while True:
        try:
            _, member = await asyncio.get_running_loop().create_connection(lambda: Member(host), host, 2379, ssl=tls)
            await member.closed.wait()
        except OSError:
            await asyncio.sleep(0.2)


async def write(number):
    name, started = b"%s/%09d" % (prefix, number), time.monotonic()
    try:
        if not members:
            raise OSError("no member is connected")
        await list(members.values())[number % len(members)].call("Put", name, 127 * b"x")
        acknowledged[name] = (started, time.monotonic())
    except (OSError, h2.exceptions.H2Error) as error:
        failed.append(str(error))


async def main():
    stop = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, stop.set)
    tasks = [asyncio.create_task(stay_connected(host)) for host in hosts]
    await asyncio.sleep(1)
    start = time.monotonic()
    while not stop.is_set() and time.monotonic() < start + 3600:
        if not members and "UNTIL_OUTAGE" in os.environ:
            break
        tasks.append(asyncio.create_task(write(len(tasks))))
        await asyncio.sleep(start + len(tasks) / float(rate) - time.monotonic())
    took = time.monotonic() - start
    await stop.wait()
    await asyncio.wait(tasks[len(hosts) :], timeout=40)
    stored = re.findall(prefix + rb"/\d{9}", await members[hosts[0]].call("Range", prefix + b"/", prefix + b"0"))
    ends = sorted(end for _, end in acknowledged.values())
    print(
        f"{len(ends)} acknowledged ({len(ends) / took:.0f}/s), {len(acknowledged.keys() - stored)} lost, {len(tasks) - len(hosts) - len(ends)} failed,",
        f"longest pause {max(b - a for a, b in itertools.pairwise(ends)):.2f} s,",
        f"p99 {1000 * sorted(end - started for started, end in acknowledged.values())[len(ends) * 99 // 100]:.1f} ms,",
        f"slowest write {max(end - started for started, end in acknowledged.values()):.2f} s",
        *collections.Counter(failed).most_common(3),
    )


asyncio.run(main())
