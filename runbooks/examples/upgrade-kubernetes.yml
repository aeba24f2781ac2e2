# yaml-language-server: $schema=../../docs/schema/runbook.schema.json
# Upgrades the control-plane hosts of a kubeadm cluster on Debian or Ubuntu. The apt source must already offer both versions.
#
#   runbook apply upgrade-kubernetes.yml -i inventory.yml -e from=1.33.4 -e to=1.34.3 -e backup=before-upgrade.db
name: Upgrade Kubernetes from {{ inputs.from }} to {{ inputs.to }}
hosts: kube_control_plane

inputs:
  from: {type: string, description: 'Installed version, which a rollback installs again'}
  to: {type: string, description: Version to install}
  backup: {type: string, description: Local file for the etcd snapshot that is taken first}
  options: {type: string, default: '', description: Additional options for kubeadm upgrade apply}

vars:
  admin: --kubeconfig=/etc/kubernetes/admin.conf
  install: apt-get install --yes --allow-downgrades --allow-change-held-packages
  saved: /etc/kubernetes/manifests-before-{{ inputs.to }}
  # kubeadm reads the mirror pods to detect a restart. If they still show the new version after a rollback, the next attempt times out.
  images: kubectl {{ admin }} get pods -n kube-system -l tier=control-plane --field-selector spec.nodeName={{ inventory_hostname }} -o custom-columns=:spec.containers[0].image
  await_old_version: until [ "$(set -f; {{ images }} | grep -cF :v{{ inputs.from }})" = 3 ]; do sleep 2; done

steps:
  - include: backup
    with: {to: '{{ inputs.backup }}'}

  # A kubelet must not be newer than any API server, so all API servers are upgraded first.
  - serial: 1
    block:
      - name: Install kubeadm
        command:
          argv: [sh, -c, '{{ install }} "kubeadm={{ inputs.to }}-*" && apt-mark hold kubeadm']
          undo: [sh, -c, '{{ install }} "kubeadm={{ inputs.from }}-*" && apt-mark hold kubeadm']
      # The undo command does not restore the etcd manifest, because a member cannot return to an earlier minor version.
      - name: Upgrade the control plane
        timeout: 15m
        command:
          argv: [sh, -c, '{ [ -d {{ saved }} ] || cp -a /etc/kubernetes/manifests {{ saved }}; } && kubeadm upgrade apply --yes v{{ inputs.to }} {{ inputs.options }}']
          undo: [sh, -c, '[ ! -d {{ saved }} ] || { cp -a {{ saved }}/kube-*.yaml /etc/kubernetes/manifests && {{ await_old_version }}; }']
          restarts: [etcd, api-server]
      - checkpoint:

  - serial: 1
    block:
      - name: Drain the node
        command:
          argv: [kubectl, '{{ admin }}', drain, '{{ inventory_hostname }}', --ignore-daemonsets, --delete-emptydir-data]
          undo: [kubectl, '{{ admin }}', uncordon, '{{ inventory_hostname }}']
      - name: Install and restart the kubelet
        command:
          argv: [sh, -c, '{{ install }} "kubelet={{ inputs.to }}-*" "kubectl={{ inputs.to }}-*" && apt-mark hold kubelet kubectl && systemctl restart kubelet']
          undo: [sh, -c, '{{ install }} "kubelet={{ inputs.from }}-*" "kubectl={{ inputs.from }}-*" && apt-mark hold kubelet kubectl && systemctl restart kubelet']
      - name: Wait until the node reports the new version
        wait-for:
          command: [kubectl, '{{ admin }}', wait, 'node/{{ inventory_hostname }}', '--for=jsonpath={.status.nodeInfo.kubeletVersion}=v{{ inputs.to }}', --timeout=5s]
      # A new kubelet may restart the static pods a few seconds later, when the next host has already begun. Restart them now.
      - restart-etcd:
      - name: Uncordon the node
        command:
          argv: [kubectl, '{{ admin }}', uncordon, '{{ inventory_hostname }}']
          undo: [kubectl, '{{ admin }}', cordon, '{{ inventory_hostname }}']
      - verify: {api_server: true}
      - checkpoint:
