# A host image without etcd, for tests that install software. apt reads only the local repository /srv/apt. The image
# also has dnf, the tools that build packages, and in /opt/ansible the Ansible modules that tests compare with.
ARG MACHINE
FROM ${MACHINE}
RUN apt-get update -q \
 && DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io \
    apt-utils createrepo-c cron dnf gpg locales python3-apt rpm \
 && systemctl mask cron \
 && mkdir -p /srv/apt/partial /opt/ansible \
 && apt-get install -q -y --download-only -o Dir::Cache::archives=/srv/apt etcd-client etcd-server haproxy \
 && cd /opt/ansible \
 && apt-get download -q ansible ansible-core \
 && dpkg-deb --fsys-tarfile ansible-core_*.deb | tar -x --strip-components=5 ./usr/lib/python3/dist-packages/ansible \
 && dpkg-deb --fsys-tarfile ansible_*.deb \
    | tar -x --strip-components=5 --wildcards '*/ansible/posix/plugins/module*' '*/community/general/plugins/module*' \
 && cd /srv/apt \
 && rm -rf partial lock /opt/ansible/*.deb /var/lib/apt/lists/* /var/cache/apt/archives/*.deb /etc/apt/sources.list.d/* \
 && apt-ftparchive packages . >Packages \
 && echo 'deb [trusted=yes] copy:/srv/apt ./' >/etc/apt/sources.list \
 && apt-get update -q \
 && rm /usr/sbin/policy-rc.d
COPY light/boot /usr/local/sbin/fleet-boot
RUN chmod 0755 /usr/local/sbin/fleet-boot
ENTRYPOINT ["/usr/local/sbin/fleet-boot"]
