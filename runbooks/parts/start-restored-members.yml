# yaml-language-server: $schema=../../docs/schema/runbook.schema.json
# Switches the stopped members to the restored data, starts them, and verifies the result.
inputs:
  version: {type: string, required: false}

steps:
  # Switching to the restored data only renames directories, so it needs no disk space and is easy to undo.
  - name: Switch every member to the restored data
    switch-data:
  - name: Start every member
    start-etcd:
  # Checks the member IDs, cluster ID, revision and HashKV against the values that the plan computed from the snapshot.
  - name: Verify the restored cluster
    verify:
      etcd: true
      version: '{{ inputs.version }}'
