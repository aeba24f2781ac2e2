# Every message must be the same under Ansible.
- hosts: a
  gather_facts: false
  vars:
    word: two
    checks: [word == 'two', word == 'three']
    # The server keeps its connections open until the file "port" is removed.
    server: |
      import os, select, socket
      server, clients = socket.create_server(("127.0.0.1", 0)), []
      with open("port", "w") as file:
          file.write("port %d\n" % server.getsockname()[1])
      while os.path.exists("port"):
          if select.select([server], [], [], 0.1)[0]:
              clients.append(server.accept()[0])
              clients[-1].send(b"SSH-2.0")
          elif not clients:
              clients.append(socket.create_connection(server.getsockname()))
              print("connected", file=open("port", "a"), flush=True)
  tasks:
    - {command: {argv: [/usr/bin/python3, -c, "{{ server }}"], chdir: "{{ playbook_dir }}"}, async: 600, poll: 0, register: job}
    - {wait_for: {path: port, search_regex: '^(p)ort (?P<number>\d+)(x)?\nconnected'}, register: found}
    - wait_for: "{{ item | combine({'port': found.match_groupdict.number | int}) }}"
      loop:
        - {search_regex: ^SSH}
        - {state: drained, timeout: 1, msg: busy}
        - {state: drained, exclude_hosts: [127.0.0.1]}
      register: waits
      ignore_errors: true
    - command: rm port
    - wait_for: {port: "{{ found.match_groups[1] }}", state: stopped}
    - {wait_for: {path: /missing, timeout: 1}, register: late, ignore_errors: true}
    - debug:
        msg: >-
          a: {{ job is changed }} {{ found.match_groups[::2] | list }} {{ waits.results | map(attribute='failed') | list }}
          {{ waits.results[1].msg }} {{ late.msg }} {{ late.elapsed >= 1 }}

    - {command: {argv: [printf, 'x.\n\n'], strip_empty_ends: false}, register: kept}
    - debug: {msg: "a: {{ kept.stdout | length }} [{{ kept.stderr }}]"}

    - {debug: {msg: "a: {{ item }}"}, when: "{{ item }}", loop: "{{ checks }}"}
    - {debug: {msg: "a: embedded"}, when: "'one {{ word }}{{ 3 }}' == 'one two3' and '{{ 3 }}' == 3"}
    - {assert: {that: "{{ checks }}"}, register: listed, ignore_errors: true}
    - {assert: {that: true, success_msg: fine}, register: held}
    - {add_host: {name: "new:2222", groups: extra}, register: added}
    - debug: {msg: "a: {{ listed.assertion }} {{ held.msg }} {{ added.add_host.host_name }} {{ hostvars.new.ansible_ssh_port }}"}

    - {pause: {seconds: 1, minutes: 1}, register: both, ignore_errors: true}
    - {set_fact: {"{{ 'true' }}": 1}, register: named, ignore_errors: true}
    - {wait_for: {port: 1, path: /}, register: judged, failed_when: false}
    - {set_fact: {copy: "{{ nothing }}"}, register: unset, ignore_errors: true}
    - debug: {msg: "a: {{ both.msg }} {{ named is failed }} {{ judged is failed }} {{ \"'nothing' is undefined\" in unset.msg }}"}
