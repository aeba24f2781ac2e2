#!/usr/bin/python3
"""Usage: churn.py CA CERTIFICATE KEY HOST MEGABYTES

Fills the write-ahead log with the conditional writes of an API server. Half of them renew Leases of 0.5 kB, and half
update the status of Pods of 6 kB.
"""
import os
import sys
import time

from calls import field, send_all

OBJECTS = 500
revisions = {}


def read_revision(response):
    """Returns the third number in the header of a response. The header's tag and length are numbers too."""
    numbers, number, shift = [], 0, 0
    for byte in response:
        number, shift = number | (byte & 127) << shift, shift + 7
        if byte < 128:
            numbers.append(number)
            number, shift = 0, 0
    return numbers[7]


def write(resource, version, kind, namespace, name, metadata, content):
    key = b"/".join([b"/registry", resource, namespace, name])
    metadata = field(1, name) + field(3, namespace) + field(5, name) + metadata + field(17, field(1, b"kubelet"))
    value = b"k8s\0" + field(1, field(1, version) + field(2, kind)) + field(2, field(1, metadata) + content)
    condition = field(2, 2) + field(3, key) + field(6, revisions.get(key, 0))
    request = field(1, condition) + field(2, field(2, field(1, key) + field(2, value)))
    return request, lambda response: revisions.update({key: read_revision(response)})


def generate_writes(size):
    owner = field(13, field(1, b"ReplicaSet") + field(3, b"churn") + field(4, b"churn") + field(6, 1))
    specs = [field(2, field(1, b"app") + field(4, 4 * os.urandom(600).hex().encode())) for _ in range(OBJECTS)]
    while size > 0:
        for number, spec in enumerate(specs):
            name = b"churn-%d" % number
            # The Lease of an API server tells the time, and shows that the prefix belongs to Kubernetes.
            lease = (b"kube-node-lease", name) if number else (b"kube-system", b"apiserver-churn")
            renewal = field(2, field(1, 40 * name) + field(4, field(1, int(time.time()))))
            status = field(3, field(3, 4 * os.urandom(150).hex().encode()))
            for call in (write(b"leases", b"coordination.k8s.io/v1", b"Lease", *lease, b"", renewal),
                         write(b"pods", b"v1", b"Pod", b"churn", name, owner, field(2, spec) + status)):
                # The log adds about 70 bytes to each request.
                size -= len(call[0]) + 70
                yield call


send_all(*sys.argv[1:5], "Txn", generate_writes(int(sys.argv[5]) * 1000000), 64)
