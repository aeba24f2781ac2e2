# yaml-language-server: $schema=../../docs/schema/runbook.schema.json
# Gives a member that has joined the continuous backup, with the limits of the other hosts, if those hosts have it.
steps:
  - name: Check whether the other members have the continuous backup
    id: settings
    archive-settings: {joining: true}
  - when: steps.settings.install
    block:
      - include: install-archiver.yml
        with:
          settings: '{{ steps.settings.content }}'
      - name: Start the timer
        service: {name: runbook-etcd-archive.timer, state: started, enabled: true}
      # The run does not wait, because the member has joined even if its disk has no room for an archive.
      - name: Start the first run of the archiver
        command:
          argv: [systemctl, start, --no-block, runbook-etcd-archive.service]
          repeatable: true
          undo: [systemctl, stop, 'runbook-etcd-archive*.service']
