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
    - {file: {path: out/links, src: out/target, state: hard, modification_time: "200102030405.06", mode: 0640}}
    - {file: {path: out/target, modification_time: "2001-02-03 4:05:06", modification_time_format: "%Y-%m-%d %H:%M:%S", mode: g+w}, diff: true, register: dated}
    - {stat: {path: out/links/target}, register: linked}
    - {file: {path: out/none, owner: no-such-user}, check_mode: true, ignore_errors: true, register: ghost}
    - {lineinfile: {path: out/vars/b.yml, line: added}, diff: true, register: edited}
    - debug:
        msg: >-
          a: {{ dated.diff.after | sort }} {{ dated.diff.before.mode }} {{ dated.diff.after.mode }} {{ linked.stat.nlink }} {{ '%F %T' | strftime(linked.stat.mtime | int) }}
          {{ ghost.state }} {{ ghost.warnings | length }}
          {{ edited.diff[0].before.split() }} {{ edited.diff[0].after.split() }} {{ edited.diff[1] | sort }}
    - shell: >
        find out \
        -printf '%p:%y:%l\n' | LC_ALL=C sort; cksum out/conf out/target; rm -r out
      register: state
    - debug: {msg: "a: {{ state.stdout_lines | join(' ') }}"}
