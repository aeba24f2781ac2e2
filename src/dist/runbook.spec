# Keep the jars and the runtime as they were built.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
%global _binary_payload w6.gzdio

Name: runbook
Version: %{package_version}
Release: 1
Summary: Restores etcd on Kubernetes control planes, over SSH, from a runbook
License: Apache-2.0
# The bundled runtime must not be offered to other packages as a system library.
AutoReqProv: no
Requires: glibc >= 2.17, zlib
Suggests: openssh-clients
Suggests: sops

%description
Backs up, restores and maintains etcd, and rolls back all hosts if a step fails.

%install
mkdir -p %{buildroot}
dpkg-deb --extract %{deb} %{buildroot}
mv %{buildroot}/usr/share/zsh/vendor-completions %{buildroot}/usr/share/zsh/site-functions

%posttrans
# Create the cache that speeds up later starts. runbook also works without the cache.
/usr/bin/runbook --prepare || :
# A running service would load the remaining classes from the new jars.
if [ -d /run/systemd/system ]; then systemctl try-restart 'runbook-protect-*.service' || :; fi

%preun
rm -f /usr/lib/runbook/lib/runbook.aot

%files
/usr/bin/runbook
/usr/lib/runbook
/usr/share/ansible/roles/runbook
/usr/share/bash-completion/completions/runbook
/usr/share/doc/runbook
/usr/share/fish/vendor_completions.d/runbook.fish
/usr/share/man/man1/*
/usr/share/zsh/site-functions/_runbook
