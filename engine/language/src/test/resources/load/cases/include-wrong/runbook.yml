hosts: etcd
inputs:
  private: {default: a}
steps:
  - include: missing.yml
  - include: greet.yml
  - include: gret
  - include:
  - include: task.yml
  - include: task.yml
    id: task
    with: {count: many, mode: quick, cuont: 1}
    say: hello
  - say: "{{ steps.task.revison }} {{ steps.inner.revision }}"
  - configure:
      mode: fast
      members: "{{ steps.task.revision }}"
