# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Adds an etcd member on a new host without downtime. Run it twice to grow from 1 to 3 members, or from 3 to 5.
#
#   runbook apply add-member -i inventory/prod.yml -e member=etcd4
#
# Prepare the new host first:
#   * External etcd: add the host to the etcd group. Install etcd with its configuration and certificates, but do not start it.
#   * Stacked etcd (kubeadm): add the host to the etcd and kube_control_plane groups. Install the kubelet, kubeadm and a container
#     runtime with the images. The run copies everything else from a healthy host.
name: Add a member to the cluster
hosts: etcd

inputs_from: parts/prepare.yml
inputs:
  member: {type: string, description: Inventory name of the new member's host}

steps:
  - name: Install certificates, configuration and manifests on a new kubeadm host
    hosts: '{{ inputs.member }}'
    if_present: true
    prepare-control-plane:
      address: '{{ ip | default("", true) }}'
      allow: '{{ inputs.allow }}'
  - include: parts/prepare.yml
  - name: Prevent the new member from starting
    hosts: '{{ inputs.member }}'
    stop-etcd:
  - name: Add the member as a learner with an empty data directory
    id: joined
    hosts: '{{ inputs.member }}'
    add-member:
  - include: parts/join-member.yml
    with:
      initial_cluster: '{{ steps.joined.initial_cluster }}'
  - name: Start the API server, controller-manager and scheduler of a new kubeadm host
    hosts: '{{ inputs.member }}'
    if_present: true
    start-apiserver:
  - name: Label and taint the new control plane node
    hosts: '{{ inputs.member }}'
    if_present: true
    mark-control-plane:
  - include: parts/archive-new-member.yml
    hosts: '{{ inputs.member }}'
  - include: parts/verify-service.yml
