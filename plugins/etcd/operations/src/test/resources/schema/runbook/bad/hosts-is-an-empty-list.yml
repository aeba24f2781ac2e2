hosts: []
steps:
  - commit:
