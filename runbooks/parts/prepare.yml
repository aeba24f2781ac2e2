# yaml-language-server: $schema=../../docs/schema/runbook.schema.json
# Checks every host and takes a safety snapshot, before a change to a running cluster.
inputs:
  allow: {type: list, default: [], description: 'Codes of pre-flight problems to accept, as shown in the error messages'}

steps:
  - name: Run pre-flight checks on every node
    hosts: etcd:kube_control_plane
    preflight:
      allow: '{{ inputs.allow }}'
  - name: Take a safety snapshot of the cluster
    snapshot:
