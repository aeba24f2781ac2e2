name: Tags
hosts: cp1
steps:
  - {id: a, restore: x.db, tags: prepare}
  - {say: "{{ steps.a.folder }}", tags: [switch]}
  - {say: no tags}
  - {say: "always", tags: [always]}
