# yaml-language-server: $schema=../../docs/schema/runbook.schema.json
# Restores etcd with a message before and after, while alerts are silenced and Argo CD is paused. Argo CD must run in another
# cluster, because the restore would also revert the pause. The controller's kubectl must have a context for that cluster.
name: Restore etcd with notifications
hosts: etcd
inputs:
  snapshot: path
  allow: {type: list, default: [], description: Codes of problems to accept}
  webhook: {type: secret, description: URL of a Slack-compatible webhook}
  alertmanager: {type: string, default: '', description: URL of an Alertmanager in which to silence the cluster's alerts}
  context: {type: string, default: management, description: kubectl context of the cluster that runs Argo CD}
vars:
  scale: kubectl --context={{ inputs.context }} --namespace=argocd scale statefulset/argocd-application-controller --replicas
steps:
  - {name: Announce the restore, hosts: localhost, on_failure: continue,
     uri: {url: '{{ inputs.webhook }}', method: POST, body: '{"text": "etcd restore {{ run.id }} is starting"}'}}
  - {hosts: localhost, when: inputs.alertmanager != "", register: expiry, command: {argv: [date, -ud, 2 hours, +%FT%TZ], read_only: true}}
  - {name: Silence the alerts, hosts: localhost, when: inputs.alertmanager != "", register: silence,
     uri: {url: '{{ inputs.alertmanager }}/api/v2/silences', method: POST, headers: {Content-Type: application/json},
           body: '{"matchers": [{"name": "job", "value": "etcd|apiserver", "isRegex": true}], "createdBy": "runbook", "comment": "{{ run.id }}",
                  "startsAt": "2000-01-01T00:00:00Z", "endsAt": "{{ expiry.stdout }}"}'}}
  - {name: Pause GitOps, hosts: localhost, command: {argv: [sh, -c, '{{ scale }}=0'], undo: [sh, -c, '{{ scale }}=1']}}
  - include: restore
    with: {snapshot: '{{ inputs.snapshot }}', allow: '{{ inputs.allow }}'}
  - {name: Resume GitOps, hosts: localhost, command: {argv: [sh, -c, '{{ scale }}=1'], undo: [sh, -c, '{{ scale }}=0']}}
  - verify:
finally:
  - {name: End the silence, when: inputs.alertmanager != "",
     uri: {url: '{{ inputs.alertmanager }}/api/v2/silence/{{ silence.json.silenceID }}', method: DELETE}}
  - uri: {url: '{{ inputs.webhook }}', method: POST, body: '{"text": "etcd restore {{ run.id }}: {{ run.outcome }}"}'}
