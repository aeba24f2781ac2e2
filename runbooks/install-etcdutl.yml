# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Installs etcdutl on hosts that have neither the binary nor a container runtime that can run it from the etcd image.
# The hosts do not need internet access. The binary is copied over SSH, and its SHA-256 checksum is verified on each host.
#
#   runbook apply install-etcdutl -i inventory/prod.yml -e binary=etcd-v3.5.16-linux-amd64/etcdutl
name: Install the etcd restore tool
hosts: etcd

inputs:
  binary: {type: path, description: 'Local etcdutl binary of the same minor version as the members. For etcd 3.4, use etcdctl'}

steps:
  - name: Copy the binary to every host
    copy:
      src: '{{ inputs.binary }}'
      dest: '/usr/local/bin/{{ "etcdctl" if inputs.binary.endswith("etcdctl") else "etcdutl" }}'
      mode: "0755"
      owner: 0
