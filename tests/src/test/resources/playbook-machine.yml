# The message must be the same under Ansible. It depends on the accounts, the file system and the time zone of the machine.
- hosts: a
  gather_facts: false
  tasks:
    - getent: {database: passwd, key: root, service: files}
    - getent: {database: ahostsv4, key: 127.0.0.1}
    - {stat: {path: "{{ playbook_dir }}/inventory.yml"}, register: found}
    - debug:
        msg: >-
          a: {{ getent_passwd }} {{ getent_ahostsv4 }} {{ found.stat.mimetype }} {{ found.stat.attributes }}
          {{ found.stat.mtime | int }} {{ '%F %T' | strftime(86400) }} {{ '/bin/none' | realpath }}
