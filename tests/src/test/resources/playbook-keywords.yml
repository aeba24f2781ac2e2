# PlaybookDifferentialTest compares the messages of these plays, and their order, with Ansible's.
- hosts: all
  gather_facts: false
  tasks:
    - {command: 'echo {{ "leader" if inventory_hostname == "a" else "followers" }}', register: role}
    - {group_by: {key: '{{ role.stdout }}', parents: members}, register: grouped}
    - {group_by: 'key={{ role.stdout }}', register: regrouped}
    - {group_by: 'key={{ role.stdout }}', register: repeated}
    - {add_host: {name: holder, groups: 'x, y', token: '{{ role.stdout }}'}, register: added}
    - {add_host: {name: '{{ item }}', group: reversed, colour: 'own {{ item }}'}, loop: [b, a]}
    - {pause: {seconds: 1}, register: paused}
    - {command: 'false', check_mode: true, register: checked, changed_when: true}
    - set_fact: '{{ item }}_port={{ role.stdout }}'
      delegate_to: '{{ item }}'
      delegate_facts: true
      run_once: true
      loop: [a, b]
- hosts: followers:leader
  gather_facts: false
  serial: 1
  tasks:
    - debug: {msg: '= {{ inventory_hostname }} {{ group_names }} {{ duty | d(0) }} {{ colour }} {{ hostvars.holder.token }} {{ groups.y }}'}
    - debug: {msg: '= {{ grouped.changed }} {{ regrouped.changed }} {{ repeated.changed }} {{ added.changed | d(0) }} {{ paused.user_input | d(0) }}'}
    - debug: {msg: '= {{ a_port | d(0) }} {{ b_port | d(0) }} {{ checked is skipped }} {{ checked.changed }} {{ checked.rc }}'}
- hosts: reversed
  gather_facts: false
  serial: 1
  tasks: [debug: {msg: '= {{ inventory_hostname }}'}]
- hosts: leader
  gather_facts: false
  tasks:
    - {setup: {gather_subset: min}, delegate_to: b, delegate_facts: true}
    - debug: {msg: '= {{ hostvars.b.ansible_facts.system }} {{ ansible_facts.system | d(0) }}'}
    - debug: {msg: "= {{ lookup('template', 'parts/outer.j2') | urlencode }}"}
    - debug: {msg: "= {{ ['/etc', '/etc/passwd', '/missing', ''] | select('exists') | reject('file') }} {{ '/proc/self' is link }}"}
    - debug: {msg: "= {{ '%Y' | strftime | int > 2024 }} {{ (now() - '2025-01-01 00:00:00' | to_datetime).days > 0 }} {{ '$NOT_SET/x' | expandvars | expanduser }}"}
