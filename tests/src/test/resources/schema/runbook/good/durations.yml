hosts: etcd
steps:
  - preflight: {max_clock_skew: 1d2h3m4s5ms, min_certificate_life: 0s}
