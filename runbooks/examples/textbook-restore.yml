# yaml-language-server: $schema=../../docs/schema/runbook.schema.json
# Restores a kubeadm cluster into a new data directory, which must be empty or absent. The plan adds the pre-flight checks,
# the stop of the old members, the member list, the commit and the final checks.
name: Restore etcd into a new data directory
hosts: etcd
inputs:
  snapshot: path
  data_dir: {type: string, default: /var/lib/etcd-restored}
  allow: {type: list, default: [], description: Codes of pre-flight problems to accept}
steps:
  - stop-apiserver:
  - snapshot: {if_possible: true, allow: '{{ inputs.allow }}'}
  - restore: {snapshot: '{{ inputs.snapshot }}', data_dir: '{{ inputs.data_dir }}'}
  - patch-manifest:
      data_dir: '{{ inputs.data_dir }}'
      host_paths: {etcd-data: '{{ inputs.data_dir }}'}
  - restart-kubelet:
  - verify:
  - start-apiserver:
