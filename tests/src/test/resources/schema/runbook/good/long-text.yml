hosts: etcd
description: |
  Several
  lines.
steps:
  - copy:
      dest: /etc/motd
      content: >-
        folded
        text
