name: Greet {{ inputs.who }}
hosts: "{{ inputs.where }}"
inputs:
  who: {type: string, default: everybody}
  where: {type: string, default: etcd}
  patience: {type: duration, default: 90s}
  rack: {type: string, required: true}
steps:
  - name: Say hello to {{ inputs.who }} of rack {{ inputs.rack + "!" }}
    say: hello
    timeout: "{{ inputs.patience }}"
  - name: Only there
    hosts: ["{{ inputs.rack }}", "!cp1"]
    say: hello
