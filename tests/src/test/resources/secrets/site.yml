# Every value that starts with "zq-" must stay out of the output. The names are neutral, so that no heuristic hides them.
- hosts: all
  gather_facts: false
  tasks:
    - copy: {dest: "{{ d }}/public", content: shown-text}
    - copy: {dest: "{{ d }}/new", content: "{{ lookup('env', 'VALUE') }}", mode: "0600"}
    - copy: {dest: "{{ d }}/narrowed", content: zq-narrowed-new, mode: o-r}
    - copy: {dest: "{{ d }}/widened", content: zq-widened-new, mode: "0644"}
    - template: {dest: "{{ d }}", src: source, mode: "0640"}
    - copy: {dest: "{{ d }}/closed/open/upload", src: source, mode: "0644"}
    - lineinfile: {path: "{{ d }}/link", line: "{{ item }}"}
      loop: [zq-loop-item]
    - replace: {path: "{{ d }}/widened", regexp: zq-widened-new, replace: zq-replacement}
    - copy: {dest: "{{ d }}/later", content: zq-private-later}
    - file: {path: "{{ d }}/later", mode: "0600"}
    - file: {path: "{{ d }}/closed/removed", state: absent}
    - copy: {dest: "{{ d }}/encrypted", content: "{{ from_vault }} {{ from_age }} {{ from_sops }}", mode: "0600"}
    - diff: false
      block:
        - blockinfile: {path: "{{ d }}/block", block: zq-diff-false, create: true}
    - lineinfile: {path: "{{ d }}/block", line: next to hidden text}
    - {shell: "echo zq-result", register: hidden, no_log: true, changed_when: false}
    - set_fact: {derived: "{{ hidden.stdout | b64encode }}"}
    - {command: "echo {{ derived }}", changed_when: false}
    - copy: {dest: "{{ d }}/result", content: "{{ hidden.stdout }}", mode: "0600"}
    - uri: {url: "http://user:zq-url-login@{{ web }}/?token=zq-url-query", headers: {X-Value: zq-header}}
    - get_url: {url: "http://user:zq-download-login@{{ web }}/", dest: "{{ d }}/download"}

- hosts: all
  gather_facts: false
  roles: [{role: quiet, no_log: true}]

- hosts: all
  gather_facts: false
  no_log: "{{ 1 == 1 }}"
  tasks:
    - uri: {url: "http://{{ web }}/zq-hidden-url", method: POST, body: zq-body}
    - get_url: {url: "http://{{ web }}/zq-hidden-download", dest: "{{ d }}/hidden-download"}
    - name: Print {{ item }}
      shell: echo {{ item }} $VALUE; echo {{ item }} >&2
      environment: {VALUE: zq-environment}
      loop: [zq-argument]
      vars: {runbook_undo: echo zq-undo}
      register: printed
    - assert: {that: "printed.results[0].stdout | length == 26"}
    - debug: {msg: zq-message}
    - debug: {msg: shown-message}
      no_log: false
