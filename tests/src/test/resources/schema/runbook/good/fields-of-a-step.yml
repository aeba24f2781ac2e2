hosts: etcd
steps:
  - verify: {etcd: false, api_server: true, present: [/a, /b], absent: []}
