etcd: {hosts: {cp1: {ansible_port: 2222}, cp2: {ansible_port: "22"}, cp3: {ansible_port: }}}
