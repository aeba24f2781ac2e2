- ansible.builtin.say: text=hello loud=yes
  register: greeting
  notify: reload
- when: ansible_os_family == 'Debian' and port is defined
  block:
    - shell: "echo {{ port | default(80) | hash }}"
      register: printed
    - meta: end_play
  rescue:
    - ufw: {state: reset}
