hosts: true
steps:
  - commit:
