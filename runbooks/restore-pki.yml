# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Restores certificates, keys and configuration from a backup to hosts that lost them, such as reinstalled machines.
#
#   runbook backups fetch s3://bucket/prod/latest --files pki/
#   runbook apply restore-pki -i inventory/prod.yml -e from=pki/ --limit cp2,cp3 --allowed-signers signing.key.pub
#   runbook apply restore -i inventory/prod.yml -e snapshot=s3://bucket/prod/latest
#
#   * Each host needs its original name and address, and its packages (the kubelet and a container runtime, or etcd).
#   * Existing files are retained in the run directory, and a rollback restores them.
name: Restore certificates, keys and configuration on hosts
hosts: etcd:kube_control_plane

inputs:
  from: {type: path, description: 'Directory that contains HOST.tar for each host, as created by `runbook backups fetch --files`'}
  allow: {type: list, default: [], description: 'Codes of problems to accept, such as unsigned-host-files'}

steps:
  # A running kubelet would start static pods before all their files are in place, and etcd with an empty data directory. The
  # kubelet stays stopped until restore.yml starts it.
  - name: Stop the kubelets
    hosts: kube_control_plane
    service: {name: kubelet.service, state: stopped}
  - name: Restore the host files
    restore-pki:
      from: '{{ inputs.from }}'
      allow: '{{ inputs.allow }}'
    timeout: 5m
