name: Back up the host files
hosts: kube_control_plane
inputs:
  to: {type: string, required: true}
steps:
  - backup-pki:
      to: "s3://bucket{{ inputs.to }}"
      encrypt_to: [age1qyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqs3290gq]
      include: [/etc/kms-plugin]
      stored_elsewhere: [/etc/kubernetes/pki/ca.key]
    id: files
  - command:
      argv: [echo, "{{ steps.files.backup_name }}"]
      read_only: true
    run_once: true
