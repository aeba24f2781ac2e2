name: Too early
hosts: etcd
steps:
  - say: "{{ steps.later.folder }}"
  - id: later
    restore: "{{ steps.later.folder }}"
  - say: '{{ "at " + steps.last.folder }}'
  - say: "{{ steps.broken.anything }}"
  - id: last
    restore: x.db
  - id: broken
    resotre: x.db
