hosts: 10
steps:
  - commit:
