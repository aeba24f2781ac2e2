#!/usr/bin/python3
"""Usage: returning-hosts.py kubeadm|systemd CA CLIENT-CERTIFICATE-AND-KEY SURVIVOR-ADDRESS CONTAINER...

Boots the containers, and tries to write through each ten times per second until SIGTERM, for at most 15 minutes. Then
prints one line for each host. A host counts as stopped when its last kubelet, API server or etcd process has ended.
Times are measured from the start of the container.
"""
import base64
import glob
import http.client
import json
import os
import signal
import socket
import ssl
import subprocess
import sys
import threading
import time

layout, ca, client, survivor, *containers = sys.argv[1:]
tls = ssl.create_default_context(cafile=ca)
tls.load_cert_chain(client)
ended = threading.Event()


def write(address):
    """Returns whether a new object or key was acknowledged."""
    name = f"returned-{time.time_ns()}"
    if layout == "kubeadm":
        port, path, body = 6443, "/api/v1/namespaces/default/configmaps", {"metadata": {"name": name}}
    else:
        port, path, body = 2379, "/v3/kv/put", {"key": base64.b64encode(name.encode()).decode()}
    connection = http.client.HTTPSConnection(address, port, timeout=2, context=tls)
    try:
        connection.request("POST", path, json.dumps(body), {"Content-Type": "application/json"})
        return connection.getresponse().status in (200, 201)
    except (OSError, http.client.HTTPException):
        return False
    finally:
        connection.close()


def list_busy_namespaces():
    """Returns the network namespaces that have a component. Static pods use the namespace of their host."""
    namespaces = set()
    for process in glob.glob("/proc/[0-9]*"):
        try:
            with open(process + "/comm") as name:
                if name.read().strip() in ("etcd", "kube-apiserver", "kubelet"):
                    namespaces.add(os.readlink(process + "/ns/net"))
        except (FileNotFoundError, ProcessLookupError):
            continue  # The process has ended.
    return namespaces


class Host:
    def __init__(self, container):
        subprocess.run(["docker", "start", container], check=True, stdout=subprocess.DEVNULL)
        self.booted = time.monotonic()
        (details,) = json.loads(subprocess.check_output(["docker", "inspect", container]))
        (network,) = details["NetworkSettings"]["Networks"].values()
        self.name, self.address = details["Config"]["Hostname"], network["IPAddress"]
        self.namespace = os.readlink(f"/proc/{details['State']['Pid']}/ns/net")
        self.listening, self.last_running, self.is_running, self.writes = float("nan"), 0.0, False, 0
        self.threads = [threading.Thread(target=task, daemon=True) for task in (self.await_ssh, self.keep_writing)]
        for thread in self.threads:
            thread.start()

    def await_ssh(self):
        while not ended.wait(0.1):
            with socket.socket() as probe:
                probe.settimeout(1)
                if probe.connect_ex((self.address, 22)) == 0:
                    self.listening = time.monotonic() - self.booted
                    return

    def keep_writing(self):
        while not ended.wait(0.1):
            self.writes += write(self.address)


# Otherwise, a client that cannot write at all would report a perfect result.
if not any(write(survivor) for _ in range(5)):
    sys.exit(f"the client cannot write through the survivor {survivor}")
signal.signal(signal.SIGTERM, lambda *_: ended.set())
hosts = [Host(container) for container in containers]
print("booted", flush=True)
while not ended.wait(0.2):
    busy = list_busy_namespaces()
    for host in hosts:
        host.is_running = host.namespace in busy
        if host.is_running:
            host.last_running = time.monotonic() - host.booted
    if time.monotonic() - hosts[0].booted > 900:
        ended.set()
for host in hosts:
    for thread in host.threads:
        thread.join()
    if host.is_running:
        sys.exit(f"{host.name} was not stopped, and has accepted {host.writes} writes")
    print(f"{host.name} stopped after {host.last_running:.1f} s, {host.writes} writes accepted, SSH after {host.listening:.1f} s")
