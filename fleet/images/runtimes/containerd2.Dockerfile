# A kubeadm host with containerd 2 from Debian testing.
ARG KUBEADM
FROM ${KUBEADM}
RUN mirror=$(cat /etc/apt/sources.list /etc/apt/sources.list.d/* 2>/dev/null \
      | sed -n 's/^URIs: *//p; s/^deb \(\[.*\] \)\{0,1\}\([^ ]*\) .*/\2/p' | head -n 1) \
 && echo "deb [check-valid-until=no] $mirror forky main" >/etc/apt/sources.list.d/forky.list \
 && apt-get update -q \
 && DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends \
    -o Dpkg::Options::=--force-confold -t forky containerd \
 && rm -rf /etc/apt/sources.list.d/forky.list /var/lib/apt/lists/* /var/cache/apt/*.bin
