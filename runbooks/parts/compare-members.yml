# yaml-language-server: $schema=../../docs/schema/runbook.schema.json
# A snapshot contains the data of only one member, so no backup is taken if the members differ. To save the data of one member anyway,
# pass --limit HOST. An unreachable member is only a warning while the cluster has quorum, unless you pass --strict.
# The KV hashes are compared at any size. Each member in turn applies no writes while it reads its database.
steps:
  - name: Compare the members
    if_present: true
    verify: {members: quorum}
