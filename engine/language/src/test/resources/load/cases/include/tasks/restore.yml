inputs:
  snapshot: path
  bump: {type: int, default: 1}
steps:
  - id: restored
    restore:
      snapshot: "{{ inputs.snapshot }}"
      bump: "{{ inputs.bump }}"
outputs:
  folder: "{{ steps.restored.folder }}"
