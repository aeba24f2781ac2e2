# Joins new4 as a worker with the command that kubeadm prints on new2.
- hosts: new2
  gather_facts: false
  tasks:
    - name: Create a join command
      command: kubeadm token create --print-join-command --description join-worker
      register: join
      no_log: true

- hosts: new4
  gather_facts: false
  tasks:
    # The preflight checks always fail in a container.
    - name: Join the cluster
      command: "{{ hostvars.new2.join.stdout }} --skip-phases=preflight"
      no_log: true

    - name: Wait until the Node is Ready
      command: kubectl --kubeconfig /etc/kubernetes/admin.conf get node {{ inventory_hostname }} --no-headers
      delegate_to: new2
      register: node
      until: "' Ready ' in node.stdout"
      retries: 120
      delay: 1
      changed_when: false
