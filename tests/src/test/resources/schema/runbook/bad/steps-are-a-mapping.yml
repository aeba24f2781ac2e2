hosts: etcd
steps: {commit: }
