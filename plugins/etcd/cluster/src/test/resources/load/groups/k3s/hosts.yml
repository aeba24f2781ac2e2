k3s_cluster: {children: {server: {hosts: {s1: }}, agent: {hosts: {a1: }}}}
