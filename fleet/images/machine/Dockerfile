# The base image for test hosts, with systemd as PID 1 and sshd. BASE is a Debian image from a registry or from mmdebstrap.
ARG BASE=debian:trixie-slim
FROM ${BASE}
STOPSIGNAL SIGRTMIN+3
# Prevent services from starting during package installation, in this image and in derived images.
RUN printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d \
 && chmod 0755 /usr/sbin/policy-rc.d \
 && apt-get update -q \
 && DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends \
    ca-certificates curl dbus iproute2 openssh-server openssl procps sudo systemd systemd-sysv util-linux \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin
# Remove the SSH host keys, so that each host gets its own. Set up the three common kinds of login: root, a user who needs
# a password for sudo (sre), and a user who does not (ops).
RUN rm -f /etc/ssh/ssh_host_* \
 && printf 'HostKey /etc/ssh/ssh_host_ed25519_key\nPasswordAuthentication no\n' >/etc/ssh/sshd_config.d/fleet.conf \
 && useradd --create-home --shell /bin/bash sre \
 && useradd --create-home --shell /bin/bash ops \
 && printf 'sre ALL=(ALL:ALL) ALL\n' >/etc/sudoers.d/sre \
 && printf 'ops ALL=(ALL:ALL) NOPASSWD: ALL\n' >/etc/sudoers.d/ops \
 && chmod 0440 /etc/sudoers.d/sre /etc/sudoers.d/ops \
 && install -d -m 0700 /root/.ssh \
 && install -d -m 0700 -o sre -g sre /home/sre/.ssh \
 && install -d -m 0700 -o ops -g ops /home/ops/.ssh \
 && systemctl mask systemd-modules-load.service getty.target console-getty.service systemd-logind.service
# These timers write files at certain times of day, which tests that compare a host's files would report as changes.
RUN systemctl mask apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer fstrim.timer
