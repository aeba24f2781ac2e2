hosts: all
steps:
  - {command: uptime, register: load, changed_when: false}
  - block:
      - {ansible.builtin.copy: {dest: '/tmp/{{ item }}', content: x}, with_items: [a], become: true}
    rescue:
      - debug: {var: load}
