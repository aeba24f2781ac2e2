# yaml-language-server: $schema=../../docs/schema/runbook.schema.json
# Installs updates on Debian or Ubuntu control-plane hosts and reboots them, one at a time. apt skips the Kubernetes packages
# if they are held, as the kubeadm installation guide recommends.
#
#   runbook apply patch-and-reboot.yml -i inventory.yml
name: Patch and reboot the control plane
hosts: kube_control_plane

vars:
  admin: --kubeconfig=/etc/kubernetes/admin.conf

steps:
  - serial: 1
    block:
      - name: Drain the node
        command:
          argv: [kubectl, '{{ admin }}', drain, '{{ inventory_hostname }}', --ignore-daemonsets, --delete-emptydir-data]
          undo: [kubectl, '{{ admin }}', uncordon, '{{ inventory_hostname }}']
      # A rollback keeps the updates that were installed. The undo command only completes an interrupted installation.
      - name: Install updates
        timeout: 30m
        command:
          argv: [sh, -c, apt-get update --error-on=any && apt-get upgrade --yes --with-new-pkgs -o Dpkg::Options::=--force-confold]
          undo: [dpkg, --configure, --pending, --force-confold]
        environment: {DEBIAN_FRONTEND: noninteractive}
      - reboot:
      - verify: {api_server: true}
      - name: Uncordon the node
        command:
          argv: [kubectl, '{{ admin }}', uncordon, '{{ inventory_hostname }}']
          undo: [kubectl, '{{ admin }}', cordon, '{{ inventory_hostname }}']
      - checkpoint:
