hosts: all
inputs: {to: {default: a}}
steps:
  - say: '${{ inputs.to != "" ? inputs.to : host.name }}'
    when: inputs.to != "" && host.name == "cp1"
  - say: ${{ vars.name }}
