hosts: etcd
serial: 1
steps:
  - service: {name: haproxy, enabled: true}
    notify: [proxy]
  - meta: flush_handlers
handlers:
  - listen: proxy
    service: {daemon_reload: true}
