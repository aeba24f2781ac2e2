name: Bad expressions
hosts: etcd
inputs:
  snapshot: path
  count: {type: int, default: 1}
steps:
  - id: one
    restore: "{{ inputs.snapshto }}"
  - say: before {{ inputs.count + inputs.snapshot }} after
  - say: |
      a block
        with {{ inputs.cuont | length + steps.one.revison }} inside
      and {{ run.di }}
  - say: '{{ steps.eno.folder }} {{ input.snapshot }} {{ foo(1) }} {{ inventory_hostname.starsWith("a") }}'
  - say: "quoted \"é𝄞\" {{ inputs.count > }}"
  - say: "{{ inputs.count"
  - say: "{{ }}"
  - say: "{{ 'a' $ 'b' }}"
  - say: "{{ inputs }} {{ steps.one }} {{ inputs.snapshot.length }}"
  - say: x
    when: group_names
  - say: x
    when: inputs.count > "3"
  - say: x
    when: a {{ true }}
  - say: x
    when: "'etcd' in inputs.count"
  - say: "{{ {'a': 1} }}"
  - say: "{{ [1, 2] }}"
  - say: {text: x, times: "{{ inputs.snapshot }}"}
  - say: "{{ zone | defualt('a') }} {{ 1 if zone is defnied else 2 }}"
  - say: x
    when: inputs.count > 1 && inputs.count < 3
  - say: "{% for host in groups.all %}{{ host }} {{ inputs.sanpshot }}{% endfor %}"
  - {say: x, vars: {day: 2025-01-31}}
