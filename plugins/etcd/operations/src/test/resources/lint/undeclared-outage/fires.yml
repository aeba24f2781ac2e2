name: Stop and start every member
hosts: etcd
steps:
  - service: {name: etcd, state: stopped}
  - service: {name: etcd, state: started}
  - verify:
