name: Inputs
hosts: cp1
inputs:
  snapshot: path
  flag: bool
  words: list
  wait: duration
  count: int
  mode: {choices: [fast, slow], default: fast}
  password: secret
  optional: {type: int, required: false}
steps:
  - say: '{{ inputs.flag }} {{ inputs.wait }} {{ inputs.snapshot + "!" }} {{ inputs.wait + "!" }}'
  - say: absent
    when: inputs.optional is undefined
  - say: small
    when: "{{ inputs.count < 10 }}"
