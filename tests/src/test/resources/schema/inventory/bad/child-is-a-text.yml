all: {children: {etcd: cp1}}
