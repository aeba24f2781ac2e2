# yaml-language-server: $schema=../../docs/schema/runbook.schema.json
# Installs an etcd cluster with TLS on bare Debian hosts. The `ansible_host` of each host must be its IPv4 address.
# README.md shows how to create the certificates. If the installation fails, the rollback also removes the packages.
# Run the example again to change the configuration or the certificates. etcd then restarts on one host at a time.
#
#   runbook apply install-etcd.yml -i inventory.yml -e pki=./pki
name: Install etcd
hosts: etcd

inputs:
  pki: {type: path, description: 'Directory with ca.crt, and with NAME.crt and NAME.key for each host'}

steps:
  - name: Install the packages
    package: {name: [etcd-server, etcd-client], update_cache: true}
  - name: Create the directory for the certificates
    file: {path: /etc/etcd/pki, state: directory, owner: root, group: etcd, mode: '0750'}
  - notify: Restart etcd
    block:
      - name: Install the CA certificate
        copy: {src: '{{ inputs.pki }}/ca.crt', dest: /etc/etcd/pki/ca.crt, owner: root, mode: '0644'}
      - name: Install the certificate of the member
        copy: {src: '{{ inputs.pki }}/{{ inventory_hostname }}.crt', dest: /etc/etcd/pki/member.crt, owner: root, mode: '0644'}
      - name: Install the key of the member
        copy: {src: '{{ inputs.pki }}/{{ inventory_hostname }}.key', dest: /etc/etcd/pki/member.key, owner: etcd, mode: '0600'}
      - name: Configure etcd
        template: {src: templates/etcd.env.j2, dest: /etc/default/etcd, owner: root, mode: '0644'}
  # On new hosts, the handler starts all members together, because no member is ready without a quorum.
  - meta: flush_handlers
  - name: Start etcd now and at boot
    service: {name: etcd, state: started, enabled: true}
    allow:
      - {rule: RB120, reason: The verify step needs a cluster that exists at planning time. The next step checks health.}
  - name: Check that every member is healthy
    wait-for:
      command: [etcdctl, --endpoints=https://127.0.0.1:2379, --cacert=/etc/etcd/pki/ca.crt,
                --cert=/etc/etcd/pki/member.crt, --key=/etc/etcd/pki/member.key, endpoint, health]

handlers:
  - name: Restart etcd
    service: {name: etcd, state: restarted}
