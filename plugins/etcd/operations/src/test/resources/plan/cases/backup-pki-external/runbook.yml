name: Back up the host files
hosts: all
inputs:
  to: {type: string, required: true}
steps:
  - backup-pki:
      to: "{{ inputs.to }}/"
      backup_name: prod-20260102T030405Z-r500
      encrypt_to: [age1qyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqs3290gq]
    timeout: 1m
