name: Members with the initial corruption check, under systemd
hosts: etcd
inputs:
  snapshot: {type: path, required: true}
steps:
  - stop-etcd:
  - start-etcd:
