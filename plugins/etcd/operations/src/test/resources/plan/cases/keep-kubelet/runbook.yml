name: Stop and start while the kubelet runs
hosts: etcd
inputs:
  snapshot: {type: path, required: true}
steps:
  - stop-apiserver: {keep_kubelet: true}
  - stop-etcd:
  - start-etcd:
  - start-apiserver:
