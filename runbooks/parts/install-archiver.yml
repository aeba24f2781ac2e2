# yaml-language-server: $schema=../../docs/schema/runbook.schema.json
# Installs the script, the settings and the units of the continuous backup, and starts nothing.
inputs:
  settings: string

steps:
  - name: Create the directory of the archiver
    file: {path: /etc/runbook-etcd-archive, state: directory, owner: 0, mode: '0755'}
  - name: Install the script
    copy: {src: ../files/etcd-archive.sh, dest: /etc/runbook-etcd-archive/archive.sh, owner: 0, mode: '0644'}
  - name: Write the settings
    copy: {content: '{{ inputs.settings }}', dest: /etc/runbook-etcd-archive/settings, owner: 0, mode: '0644'}
  - name: Install the service
    copy: {src: ../files/etcd-archive.service, dest: /etc/systemd/system/runbook-etcd-archive.service, owner: 0, mode: '0644'}
  - name: Install the timer
    copy: {src: ../files/etcd-archive.timer, dest: /etc/systemd/system/runbook-etcd-archive.timer, owner: 0, mode: '0644'}
