#!/usr/bin/python3
"""Usage: updates.py CA CERTIFICATE KEY HOST COUNT CONCURRENCY

Writes COUNT values of 1.5 kB to 20,000 keys over one gRPC connection, and prints the elapsed milliseconds. Requires
Debian's python3-h2.
"""
import os
import sys
import time

from calls import field, send_all


def generate_puts(count):
    for number in range(count):
        # Like Kubernetes objects, the values compress to about a fifth.
        value = 3 * os.urandom(250).hex().encode()
        yield field(1, b"/registry/configmaps/benchmark/c%d" % (number % 20000)) + field(2, value), lambda response: None


started = time.monotonic()
send_all(*sys.argv[1:5], "Put", generate_puts(int(sys.argv[5])), int(sys.argv[6]))
print(round(1000 * (time.monotonic() - started)))
