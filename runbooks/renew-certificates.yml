# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Renews the certificates of the control plane, the kubelets and the kubeconfig files, even if all of them have expired.
#
#   runbook doctor -i inventory/prod.yml --certificates
#   runbook apply renew-certificates -i inventory/prod.yml
#   runbook apply renew-certificates -i inventory/prod.yml -e within_days=60 -e sans=api.example.com
#
#   * Certificates keep their names and private keys. CA certificates are not renewed.
#   * Each CA key is read from a host that has it, or from -e ca_keys=FILE.
#   * A failure restores the original files on every host, unless the original certificates have expired.
#   * Workers in the kube_node or workers group are included. The run reports any other nodes that cannot reach the API.
#   * Copies of a kubeconfig in ~/.kube/config are renewed, and static pods that mount a renewed file are restarted.
name: Renew the certificates of the control plane
# The regular expression matches the worker groups if they exist, and is not an error if they do not.
hosts: [etcd, kube_control_plane, '~(kube_node|workers)$']

inputs_from: parts/prepare.yml
inputs:
  days: {type: int, default: 365, description: 'Validity period of the renewed certificates, in days'}
  within_days: {type: int, default: 0, description: 'Renew only certificates that expire within this many days. With 0, every certificate whose validity would be extended is renewed'}
  ca_keys: {type: list, default: [], description: Local files with CA private keys that are not on any host}
  except: {type: list, default: [], description: Paths of files on the hosts to exclude from renewal}
  sans: {type: list, default: [], description: DNS names and IP addresses to add to the certificate of every API server}

steps:
  - name: Run pre-flight checks on every node
    hosts: etcd:kube_control_plane
    preflight:
      allow: '{{ inputs.allow }}'
  - name: Renew the certificates
    id: certificates
    renew-certificates:
      days: '{{ inputs.days }}'
      within_days: '{{ inputs.within_days }}'
      ca_keys: '{{ inputs.ca_keys }}'
      except: '{{ inputs.except }}'
      sans: '{{ inputs.sans }}'
  - name: Restart the members
    hosts: etcd
    when: steps.certificates.renewed and not steps.certificates.outage
    restart-etcd:
  # With expired certificates there is no working state to roll back to, so a failure on one host must not roll back the hosts that
  # have recovered.
  - name: Commit
    when: steps.certificates.expired
    commit:
  # Running members reload their certificates for each connection and recover without a restart. Restarting the kubelets resets
  # the crash loop backoff of the other members, which can last up to 5 minutes.
  - name: Restart the kubelets
    hosts: etcd:kube_control_plane
    when: steps.certificates.outage
    if_present: true
    restart-kubelet:
  - name: Verify the members
    hosts: etcd
    when: steps.certificates.outage
    verify:
  - name: Restart the API servers
    hosts: kube_control_plane
    when: steps.certificates.renewed
    restart-apiserver:
  - name: Restart other static pods that mount a renewed file
    restart-static-pods:
  # The restart-apiserver step has already restarted the kubelets on its hosts.
  - name: Restart the remaining kubelets that have a new certificate
    when: steps.certificates.kubelet and not (steps.certificates.renewed and "kube_control_plane" in group_names)
    if_present: true
    restart-kubelet:
  - name: Verify that the kubelets reach the API
    hosts: etcd
    verify-kubelets:
  - include: parts/verify-writes.yml
    hosts: etcd
    when: steps.certificates.renewed
