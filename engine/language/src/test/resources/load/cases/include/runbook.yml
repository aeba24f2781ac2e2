name: Includes
hosts: cp1
inputs_from: greet
vars: {zone: not visible in included files}
steps:
  - id: first
    include: tasks/restore.yml
    with: {snapshot: "{{ inventory_hostname }}.db"}
  - id: second
    include: tasks/restore.yml
    with: {snapshot: b.db, bump: 7}
  - say: "{{ steps.first.folder }} and {{ steps.second.folder }}"
  - name: A shipped runbook uses its own hosts
    include: greet
  - name: The hosts of an include take precedence
    include: greet
    hosts: cp2
    with: {greeting: goodbye}
