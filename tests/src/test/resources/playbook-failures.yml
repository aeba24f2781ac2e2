# Every message must be the same under Ansible. The hosts are a and b.
- hosts: all
  gather_facts: false
  vars: {me: "{{ inventory_hostname }}"}
  tasks:
    - set_fact: {count: 1}
    - set_fact: {count: "{{ hostvars.a.count + 1 }}"}
    - debug: {msg: "{{ me }} counts {{ count }}"}

    - any_errors_fatal: true
      block:
        - {name: fatal, shell: "test {{ me }} = a || exit 3"}
        - debug: {msg: "{{ me }} continues a fatal block"}
      rescue:
        - debug: {msg: "{{ me }} rescues {{ ansible_failed_task.name | default('-') }} {{ ansible_failed_result.rc | default('-') }}"}
      always:
        - debug: {msg: "{{ me }} cleans up"}
    # Ansible would leave host a out of the next play.
    - meta: clear_host_errors

- hosts: all
  gather_facts: false
  vars: {me: "{{ inventory_hostname }}"}
  handlers:
    - {name: breaks, fail: {msg: in the handler}}
    - {name: unused, debug: {msg: "{{ me }} is notified by a task that has failed"}}
  tasks:
    - block:
        - {debug: {msg: "{{ me }} notifies"}, changed_when: true, notify: breaks}
        - meta: flush_handlers
      rescue:
        - debug: {msg: "{{ me }} rescues {{ ansible_failed_result.msg }}"}

    - {set_fact: {x: "{{ undefined }}"}, register: broken, ignore_errors: true}
    - run_once: true
      ignore_errors: true
      block:
        - {command: "{{ item }}", loop: [/missing, "true"], register: items, notify: unused}
        - {file: {path: /missing/file, state: file}, register: typed, retries: 1, delay: 0}
    - debug:
        msg: >-
          {{ me }} {{ broken is failed }} {{ items.msg }} {{ items.results | map(attribute='rc') | join }}
          {{ items.results | map(attribute='changed') | join }} {{ typed is failed }} {{ typed.attempts }}
    - {debug: {msg: "{{ me }} item {{ item }}"}, loop: [1, 2, 3], loop_control: {break_when: item == 2}}
    - {include_tasks: once.yml, run_once: true}

    - {meta: end_host, when: me == 'a'}
    - debug: {msg: "{{ me }} is in {{ ansible_play_hosts | join }} {{ ansible_play_batch | join }} {{ ansible_play_hosts_all | join }}"}

- hosts: all
  gather_facts: false
  tasks:
    - block:
        - block: [{fail: {}, run_once: true}]
          rescue: [debug: {msg: "{{ inventory_hostname }} runs the inner rescue"}]
      rescue: [debug: {msg: "{{ inventory_hostname }} runs the outer rescue"}]
    - meta: clear_host_errors
