hosts: all
steps:
  - say: {text: x}
