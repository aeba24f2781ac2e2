name: Every small step once, on units
hosts: etcd
inputs:
  snapshot: {type: path, required: true}
steps:
  - snapshot: {via: node, to: /var/backups/etcd.db}
    hosts: etcd1
  - service: {name: haproxy, state: restarted}
  - service: {name: keepalived.service, state: stopped}
  - service: {name: etcd, state: started}
  - copy: {content: "hello\n", dest: /etc/motd, mode: "0644"}
  - command: {argv: [ip, route, add, blackhole, 192.0.2.1], undo: [ip, route, del, blackhole, 192.0.2.1]}
  - wait-for: {url: "https://10.0.0.1:6443/readyz"}
  - wait-for: {path: /run/ready, state: absent}
    timeout: 5s
  - restore: {snapshot: "{{ inputs.snapshot }}", bump: "1000"}
  - stop-etcd:
  - switch-data: {strategy: repoint}
  - start-etcd:
  - verify:
