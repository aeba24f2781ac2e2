name: [not, text]
hosts: {a: b}
inputs:
  text: string
  count: int
  bad: {type: integer}
  bad-name: string
  in: string
  both: {type: int, required: true, default: 1}
  limits: {type: duration, default: 90}
steps:
  - restore: {snapshot: s3://bucket/key, skip_hash_check: "yes", bump: many}
    timeout: 90
    hosts: cp1
  - say: {text: true, times: 99999999999}
    run_once: 1
    hosts: cp1
  - configure: {mode: fast, probes: {url: x}, labels: [a], members: [a, 1, true, [b]]}
    hosts: cp1
  - configure: {mode: fast, probe: {within: 1m}, probes: [{url: a, within: 5 minutes}]}
    hosts: cp1
  - say: "{{ inputs.count }}"
    hosts: cp1
    when: inputs.text
  - say: {text: x, times: "{{ inputs.text }}"}
    when: "{{ inputs.bad }} == 1"
    hosts: cp1
  - just text
