hosts: etcd
steps:
  - preflight: {max_clock_skew: ten seconds}
