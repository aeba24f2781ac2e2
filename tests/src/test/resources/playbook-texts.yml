# Every message must be the same under Ansible.
- hosts: a
  gather_facts: false
  vars: {colour: red, out: "{{ playbook_dir }}/out"}
  tasks:
    - shell: |
        rm -rf out; mkdir out; cd out
        echo archive | tee older same newer; touch -d 2020-01-01 older same newer; tar -cf all.tar older same newer
        echo host | tee older same newer; touch -d 2019-01-01 older; touch -d 2020-01-01 same
        printf 'caf\351\n' >latin; printf 'one\ntwo\n' >conf
    - template:
        src: main.j2
        dest: out/rendered
        block_start_string: <%
        block_end_string: "%>"
        variable_start_string: "[["
        variable_end_string: "]]"
        lstrip_blocks: true
        newline_sequence: '\r\n'
        output_encoding: windows-1252
      loop: [1, 2]
      register: written
    - replace: {path: out/latin, regexp: é, replace: è, encoding: latin-1}
    - lineinfile: {path: out/conf, regexp: "", line: last}
    - {replace: {path: out/conf, regexp: "[aeo]", replace: _, after: "{{ item }}"}, loop: [o, t, z], register: replaced}
    - debug: {msg: "a: {{ replaced.results | map(attribute='msg') | list }}"}
    - unarchive: {src: out/all.tar, dest: "{{ out }}", remote_src: true, keep_newer: true, mode: "0640"}
    - {shell: cd out; cat -v rendered latin conf older same newer; stat -c %a older same newer, register: content, vars: {ansible_user: unused}}
    - debug: {msg: "a: {{ written.results | map(attribute='changed') | list }} {{ content.stdout_lines }}"}
    - debug: {msg: "a: {{ lookup('template', 'lines.j2', template_vars={'last': 2}).splitlines() }}"}
    - debug: {msg: "a: {{ query('sequence', '2-6/2:n%02d', 'start=11 end=9 stride=-1 format=%x', 'count=0', 'count=2') }}"}

    - ignore_errors: true
      block:
        - {lineinfile: {path: "{{ out }}/none", line: x}, register: missing}
        - {replace: {path: "{{ out }}", regexp: x}, register: directory}
        - {fetch: {src: out/none, dest: out}, register: fetched}
    - debug: {msg: "a: {{ missing.rc }} {{ missing.msg }} {{ directory.rc }} {{ directory.msg }} {{ fetched.failed }} {{ fetched.msg }}"}
