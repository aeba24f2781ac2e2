# yaml-language-server: $schema=../../docs/schema/runbook.schema.json
# Restores etcd with a message before and after, while Argo CD is paused. Argo CD must run in another cluster, because the
# restore would also revert the pause. The controller's kubectl must have a context for that cluster.
name: Restore etcd with notifications
hosts: etcd
inputs:
  snapshot: path
  allow: {type: list, default: [], description: Codes of problems to accept}
  webhook: {type: secret, description: URL of a Slack-compatible webhook}
  context: {type: string, default: management, description: kubectl context of the cluster that runs Argo CD}
vars:
  scale: kubectl --context={{ inputs.context }} --namespace=argocd scale statefulset/argocd-application-controller --replicas

steps:
  - name: Announce the restore
    hosts: localhost
    uri: {url: '{{ inputs.webhook }}', method: POST, body: '{"text": "etcd restore {{ run.id }} is starting"}'}
    on_failure: continue
  - name: Pause GitOps
    hosts: localhost
    command: {argv: [sh, -c, '{{ scale }}=0'], undo: [sh, -c, '{{ scale }}=1']}
  - include: restore
    with: {snapshot: '{{ inputs.snapshot }}', allow: '{{ inputs.allow }}'}
  - name: Resume GitOps
    hosts: localhost
    command: {argv: [sh, -c, '{{ scale }}=1'], undo: [sh, -c, '{{ scale }}=0']}
  - verify:

finally:
  - uri: {url: '{{ inputs.webhook }}', method: POST, body: '{"text": "etcd restore {{ run.id }}: {{ run.outcome }}"}'}
