# yaml-language-server: $schema=../../docs/schema/runbook.schema.json
# The first run of `runbook apply rejoin`. It is a run of its own, so that the rollback of a later run does not start the members again.
name: Stop the obsolete members
hosts: etcd:kube_control_plane

inputs:
  member: {type: list, description: 'Inventory names of the hosts whose members rejoin the cluster, such as cp2,cp3'}
  survivor: {type: string, default: '', description: 'A host of the cluster to keep, if the members form several clusters. By default, the records of earlier restores decide'}
  wait: {type: duration, default: 0s, description: 'How long to wait for hosts that are down. Each is stopped as soon as a login works'}
  allow: {type: list, default: [], description: 'Codes of pre-flight problems to accept, as shown in the error messages'}

steps:
  - name: Stop the obsolete members, and the components that use only them
    stop-obsolete:
      joining: '{{ inputs.member }}'
      survivor: '{{ inputs.survivor }}'
      wait_for: '{{ inputs.wait }}'
      allow: '{{ inputs.allow }}'
