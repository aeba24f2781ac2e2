etcd: {hosts: {"cp[01:03]": , "n[a:c]": }}
