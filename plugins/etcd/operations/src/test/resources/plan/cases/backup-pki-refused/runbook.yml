name: Incomplete host files and a missing archive
hosts: all
inputs:
  to: {type: string, required: true}
steps:
  - backup-pki:
      to: "sftp://backup.example{{ inputs.to }}"
      encrypt_to: [age1qyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqszqgpqyqs3290gq]
  - restore-pki: {from: /none}
