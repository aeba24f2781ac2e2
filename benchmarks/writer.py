#!/usr/bin/python3
"""Usage: writer.py CA CERTIFICATE KEY WRITES-A-SECOND HOST...

Writes numbered keys until SIGTERM, an hour at most, to each member in turn, as API servers that ask their own one: by gRPC (with Debian's python3-h2),
without waiting for earlier answers, and none a second time. A member that is away is left out. Then it prints what became of the writes. A pause is a time
in which no member acknowledged one.
"""
import asyncio
import collections
import itertools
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
        for answer, _ in self.calls.values():
            answer.set_exception(OSError("connection lost"))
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
                answer, parts = self.calls.pop(event.stream_id)
                if headers["grpc-status"] == "0":
                    answer.set_result(b"".join(parts))
                else:
                    answer.set_exception(OSError(headers["grpc-message"]))
        self.transport.write(self.http.data_to_send())

    def call(self, method, first, second):
        """With a request of two short fields."""
        request = b"\x0a%c%s\x12%c%s" % (len(first), first, len(second), second)
        stream, answer = self.http.get_next_available_stream_id(), asyncio.Future()
        where = [(":method", "POST"), (":scheme", "https"), (":authority", self.host), (":path", "/etcdserverpb.KV/" + method)]
        self.http.send_headers(stream, [*where, ("content-type", "application/grpc"), ("grpc-timeout", "34S")])
        self.http.send_data(stream, len(request).to_bytes(5, "big") + request, end_stream=True)
        self.transport.write(self.http.data_to_send())
        self.calls[stream] = (answer, [])
        return answer


async def stay_connected(host):
    while True:
        try:
            _, member = await asyncio.get_running_loop().create_connection(lambda: Member(host), host, 2379, ssl=tls)
            await member.closed.wait()
        except OSError:
            await asyncio.sleep(0.2)


async def write(number):
    name, began = b"%s/%09d" % (prefix, number), time.monotonic()
    try:
        if not members:
            raise OSError("no member is there")
        await list(members.values())[number % len(members)].call("Put", name, 127 * b"x")
        acknowledged[name] = (began, time.monotonic())
    except (OSError, h2.exceptions.H2Error) as why:
        failed.append(str(why))


async def main():
    stop = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, stop.set)
    tasks = [asyncio.create_task(stay_connected(host)) for host in hosts]
    await asyncio.sleep(1)
    start = time.monotonic()
    while not stop.is_set() and time.monotonic() < start + 3600:
        tasks.append(asyncio.create_task(write(len(tasks))))
        await asyncio.sleep(start + len(tasks) / float(rate) - time.monotonic())
    took = time.monotonic() - start
    await asyncio.wait(tasks[len(hosts) :], timeout=40)
    there = re.findall(prefix + rb"/\d{9}", await members[hosts[0]].call("Range", prefix + b"/", prefix + b"0"))
    ends = sorted(end for _, end in acknowledged.values())
    print(
        f"{len(ends)} acknowledged ({len(ends) / took:.0f}/s), {len(acknowledged.keys() - there)} lost, {len(tasks) - len(hosts) - len(ends)} failed,",
        f"longest pause {max(b - a for a, b in itertools.pairwise(ends)):.2f} s,",
        f"slowest write {max(end - began for began, end in acknowledged.values()):.2f} s",
        *collections.Counter(failed).most_common(3),
    )


asyncio.run(main())
