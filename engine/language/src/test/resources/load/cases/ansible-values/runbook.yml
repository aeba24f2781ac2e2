hosts: all
inputs:
  version: {type: string, default: 1.30}
  items: {type: list, default: [no, 0644]}
vars:
  early: "{{ late }}!"
  late: word
  tracing: no
  share: 0.5
  bits: 0644
  ports: {80: plain, 443: secure, unused: "{{ missing }}"}
  gaps: [a, null]
  literal: !unsafe ["{{ .Names }}"]
steps:
  - say: "{{ 'on' if tracing else 'off' }} {{ share * 4 }} {{ bits }} {{ tracing }} {{ ports[443] }} {{ gaps }} {{ early }}"
  - say: "{{ inputs.version }} {{ inputs.items }}"
  - say: no
    when: [yes, not tracing, "{{ bits == 420 }}"]
  - say: {text: native, times: "{{ ports | length }}"}
  - say: echo ${{ name }} {{ '$' ~ inputs.version }} {% raw %}${{ inputs.version }}{% endraw %}
  - say: !unsafe ${{ inputs.version }} {{ .Names }}
  - say: "{{ literal[0] }}"
  - say: backslashes
    when: "'a\\tb' | length == 3"
