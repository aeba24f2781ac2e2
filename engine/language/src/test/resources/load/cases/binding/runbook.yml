name: Everything that binds
hosts: cp1
inputs:
  words: {type: list, default: [a, b]}
  wait: {type: duration, default: 1m30s}
  mode: {type: string, default: fast, choices: [fast, slow-start]}
  password: {type: secret, default: hunter2}
steps:
  - configure:
      mode: slow-start
      probe: https://127.0.0.1:2379/health
      probes:
        - {url: "{{ inventory_hostname }}:2379", within: "{{ inputs.wait }}"}
        - {url: x}
      labels: {a: "1", b: "{{ run.id }}"}
      members: "{{ inputs.words }}"
  - configure: {mode: "{{ inputs.mode }}", members: ["{{ inputs.words[0] + '-x' }}"]}
  - log-in: {user: root, password: "{{ inputs.password }}"}
  - say: 1.20
  - say: >-
      folded {{ inventory_hostname
      + "!" }} and
      {{ group_names | length }} groups
  - say: "{% raw %}{{ .notOurs }}{% endraw %} {{ '}}' }}"
  - say: "{{ missing_one }}"
  - say: {text: x, times: "{{ inputs.words | length - 2 }}"}
