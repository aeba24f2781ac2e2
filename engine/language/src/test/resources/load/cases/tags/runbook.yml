name: Tags
hosts: etcd
steps:
  - {id: a, restore: x.db, tags: prepare}
  - {id: b, restore: y.db, tags: "prepare, switch"}
  - {say: "{{ steps.a.folder }}", tags: [switch]}
  - {say: "{{ steps.b.folder }}", tags: [switch]}
  - {say: no tags}
  - {say: "always", tags: [always]}
