# Every message must be the same under Ansible. The relative paths start next to the playbook.
- hosts: a
  gather_facts: false
  environment: {PLACE: out}
  tasks:
    - {file: {path: out/, state: directory, mode: '2750'}, register: made}
    - {copy: {content: "one\n", dest: $PLACE/conf, mode: '0640', backup: true}, register: first}
    - lineinfile: {path: out/conf, regexp: ^t, line: "{{ item.0 }}", state: "{{ item.1 }}", backup: true}
      loop: [[two, present], [two, present], [three, present], [three, absent]]
      register: edits
    - {blockinfile: {path: out/conf, block: text, mode: '0644'}, register: marked}
    - debug:
        msg: >-
          a: {{ made.state }} {{ made.mode }} {{ first.checksum }} {{ first.md5sum }} {{ first.size + first.uid + first.gid }}
          {{ first.owner }} {{ first.group }} {{ first.mode }} {{ first.backup_file is defined }} {{ marked.msg }}
          {{ edits.results | map(attribute='msg') | list }} {{ edits.results[3].found }} [{{ edits.results[1].backup }}]

    - {script: {cmd: "tool.sh 'a  b' {{ edits.results[2].backup | basename }}", chdir: "{{ playbook_dir }}/out"}, register: ran, ignore_errors: true}
    - {script: tool.sh creates=out/conf, register: guarded}
    - debug: {msg: "a: {{ ran.rc }} {{ ran.stdout_lines }} {{ guarded is skipped }}"}

    - find: {paths: out, age: "{{ item.0 }}", size: "{{ item.1 }}", patterns: '[co]', excludes: '.*~', use_regex: true}
      loop: [[2d, -1k], [-1h, 5]]
      register: found
    - debug: {msg: "a: {% for file in item.files %}{{ file.path | basename }} {{ file.size }} {{ file.mode }} {{ file.rgrp }} {% endfor %}"}
      loop: "{{ found.results }}"
    - file: {path: "out/{{ item }}", state: touch, access_time: preserve, modification_time: preserve}
      loop: [conf, new]
      register: touched
    - wait_for: {path: out/conf, search_regex: ^text$, timeout: 60}
    - {fetch: {src: out/conf, dest: out/old, flat: true}, register: fetched}
    - debug: {msg: "a: {{ fetched.changed }} {{ fetched.checksum }} {{ fetched.dest }} {{ lookup('file', 'out/old') | length }}"}
    - {file: {path: out/, state: absent}, register: removed}
    - debug: {msg: "a: {{ removed.state }} {{ touched.results | map(attribute='changed') | list }}"}
