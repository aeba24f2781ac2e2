name: Every small step once, on static pods
hosts: etcd
inputs:
  snapshot: {type: path, required: true}
steps:
  - preflight:
  - id: kept
    snapshot: {via: node}
  - restore: {snapshot: "{{ inputs.snapshot }}", bump: none}
  - command: {argv: [echo, "{{ steps.kept.path }}"], read_only: true}
    run_once: true
  - name: Run on no host
    command: {argv: [reboot], irreversible: true}
    when: '{{ inputs.snapshot == "" }}'
  - verify: {present: [/registry/namespaces/default], absent: [/registry/namespaces/gone], api_server: true}
  - stop-etcd:
    timeout: 30s
  - switch-data: {strategy: repoint}
  - start-etcd:
  - verify:
  - restart-kubelet:
  - post-restore-checks: {restart: [kubelet, kube-proxy, kube-scheduler]}
