name: Loops
hosts: cp1
inputs:
  empty: {type: list, default: []}
steps:
  - name: Restore
    loop: [a.db, b.db]
    block:
      - id: restored
        restore: "{{ item }}"
      - say: This iteration has {{ steps.restored.folder }}
  - say: All iterations have {{ steps.restored.folder | join(" and ") }}
  - name: Greet {{ item }}
    loop: "{{ groups.etcd }}"
    hosts: "{{ item }}"
    say: hello
  - name: Each host has its own list
    hosts: etcd
    loop: "{{ disks }}"
    say: "{{ item }}"
  - loop: [{name: outer}]
    vars: {outer: "{{ item.name }}"}
    block:
      - loop: [1, 2]
        when: item > 1
        say: "{{ outer }} {{ item }}"
  - id: unused
    loop: "{{ inputs.empty }}"
    restore: "{{ item }}"
  - say: An empty loop has {{ steps.unused.folder | length }} outputs
