# A kubeadm host with podman. The test cluster puts a stand-in at the endpoint of CRI-O.
ARG KUBEADM
FROM ${KUBEADM}
RUN apt-get update -q \
 && DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends podman \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin
# An overlay cannot be stored on another overlay.
VOLUME /var/lib/containers
