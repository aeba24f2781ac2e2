name: Members with the initial corruption check
hosts: etcd
inputs:
  snapshot: {type: path, required: true}
steps:
  - stop-apiserver:
  - stop-etcd:
  - start-etcd:
  - start-apiserver:
