# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Sends the program that restores snapshots to hosts that neither have it nor a runtime that could run it from etcd's image.
# Needs no network but SSH; the file's SHA-256 is compared on each host.
#
#   runbook apply etcd-tools -i inventory/prod.yml -e program=etcd-v3.5.16-linux-amd64/etcdutl
name: Send etcd's restore tool
hosts: etcd

inputs:
  program:
    type: path
    required: true
    description: etcdutl on this machine, from a release of the members' MAJOR.MINOR; of etcd 3.4, etcdctl

steps:
  - name: Send the program
    copy:
      src: ${{ inputs.program }}
      dest: '/usr/local/bin/${{ inputs.program.endsWith("etcdctl") ? "etcdctl" : "etcdutl" }}'
      mode: "0755"
      owner: 0
