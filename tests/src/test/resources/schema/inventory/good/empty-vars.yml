all: {vars: }
etcd: {hosts: {cp1: }, vars: {}}
