# The tools that Ansible's integration targets call, and the libraries of Ansible itself.
FROM runbook-base:trixie
RUN apt-get update -q \
 && DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io \
    acl file iproute2 openssh-client procps python3-apt python3-cryptography python3-jinja2 python3-packaging python3-passlib python3-yaml \
    sudo unzip zip zstd \
 && rm -rf /var/lib/apt/lists/* \
 && useradd -m ansibletest0 \
 && mkdir -p /root/.ssh \
 && touch /root/.ssh/authorized_keys
