# Every message must be the same under Ansible.
- hosts: a
  gather_facts: false
  handlers:
    - {name: report, debug: {msg: "a: notified"}}
  tasks:
    - shell: |
        umask 022; mkdir -p out/tree out/uploaded out/vars/a out/links; cd out
        printf 'one\r\ntwo\n' >conf; echo old >target; ln -s target link
        ln -s none tree/dangling; ln -s . tree/loop; ln -s ../conf links/file
        echo 'last: deep' >vars/a/x.yml; echo 'last: top' >vars/b.yml; echo 'last: ignored' >vars/a/y.yml
        tar -cf vars.tar vars/b.yml
    - check_mode: true
      block:
        - lineinfile: {path: out/conf, regexp: "{{ item }}", state: absent, backup: true}
          loop: [two, three]
          register: edits
          notify: report
        - {command: rm out/conf removes=out/conf, register: removal}
    - debug: {msg: "a: {{ edits.results | map(attribute='changed') | list }} {{ edits.results[0].found }} {{ removal.changed }}"}

    - {copy: {content: "{{ [1, {'b': 'c'}] }}", dest: out/link, follow: true}, register: written}
    - copy: {src: "{{ playbook_dir }}/out/tree/", dest: out/uploaded}
    - copy: {src: out/links/, dest: out/copied, remote_src: true, local_follow: true}
    - {file: {path: out/broken, src: none, state: link}, ignore_errors: true}
    - {file: "{{ masked }}", vars: {masked: {path: out/masked, src: /dev/null, state: link}}}
    - {copy: {dest: out/none}, ignore_errors: true, register: mistake}
    - {find: {paths: [out, missing], contains: o.e$, get_checksum: true, mode: u=r, exact_mode: false, excludes: '*.tar'}, register: found}
    - {unarchive: {src: out/vars.tar, dest: "{{ playbook_dir }}/out/links", remote_src: true, list_files: true}, register: unpacked}
    - include_vars: {dir: "{{ playbook_dir }}/out/vars", ignore_files: [y.yml]}
    - debug:
        msg: >-
          a: {{ 'checksum' in written }} {{ mistake.msg }} {{ found.files | map(attribute='checksum') | list }}
          {{ found.examined }} {{ found.skipped_paths | length }} {{ unpacked.files }} {{ last }}
    - shell: >
        find out \
        -printf '%p:%y:%l\n' | sort; cksum out/conf out/target; rm -r out
      register: state
    - debug: {msg: "a: {{ state.stdout_lines | join(' ') }}"}
