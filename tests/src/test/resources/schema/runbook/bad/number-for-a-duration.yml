hosts: etcd
steps:
  - preflight: {max_clock_skew: 10}
