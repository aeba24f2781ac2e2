# yaml-language-server: $schema=../../docs/schema/runbook.schema.json
# Disarms the NOSPACE alarm only if the largest etcd request (1.5 MiB) fits in the quota. Otherwise, the next write could raise it again.
inputs_from: prepare.yml
steps:
  - name: Verify that every database is below its quota
    verify:
      etcd: false
      members: quorum
      metrics:
        - db_size < 0.95 * quota and db_size + 1572864.0 < quota
        - {condition: db_in_use < 0.8 * quota, warn: true}
  - name: Disarm the NOSPACE alarm and test a write
    disarm:
      allow: '{{ inputs.allow }}'
