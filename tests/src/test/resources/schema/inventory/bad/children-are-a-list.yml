all: {children: [etcd]}
etcd: {hosts: {cp1: }}
