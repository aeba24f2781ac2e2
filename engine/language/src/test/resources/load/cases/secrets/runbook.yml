name: Secrets
hosts: etcd
inputs:
  password: secret
  name: string
steps:
  - log-in: {user: "{{ inputs.password }}", password: "{{ inputs.name }}"}
  - log-in: {user: a, password: "x{{ inputs.password }}"}
  - log-in: {user: a, password: "{{ inputs.password + 'x' }}"}
  - say: it is {{ inputs.password }}
  - say: x
    when: inputs.password == "hunter2"
  - say: x
    when: inputs.password
