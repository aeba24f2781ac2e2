# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Replaces a member whose host is gone for good by one on a new host, while the others serve.
#
#   runbook apply replace-member -i inventory/prod.yml -e gone=etcd2 -e member=etcd4
#
# First put the new host into the inventory's group etcd in place of the one that is gone, and install etcd there with its configuration
# and certificates; do not start it. For a kubeadm node, use `runbook apply remove-member` and then `runbook apply add-member`.
name: Replace a member that is gone for good
hosts: etcd

inputs:
  gone:
    type: string
    required: true
    description: Name or ID of the member that is gone, as `etcdctl member list` prints it
  member:
    type: string
    required: true
    description: The new member's host, as the inventory names it
  allow:
    type: list
    default: []
    description: Codes of pre-flight problems to accept, as printed by the run that they block

steps:
  - name: Run pre-flight checks on every node
    hosts: etcd:kube_control_plane
    preflight:
      allow: ${{ inputs.allow + ["member-not-in-inventory"] }}

  - name: Take a safety snapshot of the cluster
    snapshot:

  - name: Hold the new member until it may start
    hosts: ${{ inputs.member }}
    stop-etcd:

  # The one that is gone is removed first, because etcd adds no member while a voter is away.
  - name: Remove the member that is gone, and add the new one as a learner
    id: joined
    hosts: ${{ inputs.member }}
    add-member:
      replaces: ${{ inputs.gone }}

  - name: Start it
    hosts: ${{ inputs.member }}
    start-etcd:

  - name: Promote it once it has caught up
    hosts: ${{ inputs.member }}
    promote-member:

  # Read at a member's next start only, so none restarts. Static pods would restart, and etcd ignores the flag on a folder with data.
  - name: Write the new member list into the configuration of every unit
    patch-manifest:
      units_only: true
      flags:
        initial-cluster: ${{ steps.joined.initial_cluster }}

  - name: Verify every member
    verify:
      etcd: true

  # One after the other, and only where --etcd-servers lists members: kubeadm's API servers use the one beside them.
  - name: Let the API servers use it
    hosts: kube_control_plane
    update-etcd-servers:
      add: ${{ inputs.member }}
      remove: ${{ inputs.gone }}

  - name: Commit
    commit:

  - name: Verify the API servers
    hosts: kube_control_plane
    verify:
      etcd: false
      api_server: true

  # Under the alarm NOSPACE, /readyz passes although every write is rejected.
  - name: Verify that etcd accepts writes
    verify:
      etcd: false
      writes: true
