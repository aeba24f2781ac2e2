inputs:
  count: int
  mode: {choices: [fast, slow], default: slow}
steps:
  - id: inner
    restore: a.db
  - say: "{{ inputs.private }}"
outputs:
  revision: "{{ steps.inner.revision }}"
