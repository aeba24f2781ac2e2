# Used by src/dist/release. The repository comes from the Git remote "origin".
project:
  name: runbook
  description: Restores etcd on Kubernetes control planes, over SSH, from a runbook
  authors: [The runbook authors]
  copyright: The runbook authors
  license: Apache-2.0
  links:
    homepage: '{{repoUrl}}'

release:
  github:
    draft: true
    skipTag: true
    changelog:
      formatted: ALWAYS
      contributors:
        enabled: false
      content: 'See [CHANGELOG.md]({{repoUrl}}/blob/{{tagName}}/CHANGELOG.md).'

distributions:
  runbook:
    type: BINARY
    artifacts:
      - path: 'target/release/runbook-{{projectVersion}}-linux-amd64.zip'
        platform: linux-x86_64
      - path: 'target/release/runbook-{{projectVersion}}-linux-arm64.zip'
        platform: linux-aarch_64
      - path: 'target/release/runbook-{{projectVersion}}-darwin-amd64.zip'
        platform: osx-x86_64
      - path: 'target/release/runbook-{{projectVersion}}-darwin-arm64.zip'
        platform: osx-aarch_64
    brew:
      active: RELEASE
      multiPlatform: true

files:
  globs:
    - pattern: 'target/release/*{.deb,.rpm,.jar,.cdx.json,.tar.gz}'
