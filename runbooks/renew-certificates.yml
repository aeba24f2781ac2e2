# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Renews the certificates of the control plane and its kubeconfigs, also when all of them have expired.
#
#   runbook inventory certificates -i inventory/prod.yml
#   runbook apply renew-certificates -i inventory/prod.yml [-e within_days=60]
#
#   * Names and private keys stay. Each authority's key is read from a host that has it, or from -e authority_keys=FILE.
#   * Any failure puts the old files back on every host, byte for byte; in an outage only until all hosts have the new ones.
#   * Not renewed: authorities, workers' kubelets, and copies of admin.conf, such as ~/.kube/config.
name: Renew the certificates of the control plane
hosts: etcd:kube_control_plane

inputs:
  days:
    type: int
    default: 365
    description: Days that a renewed certificate is valid
  within_days:
    type: int
    default: 0
    description: Renew only those that expire within so many days, as a schedule should; 0 for all that would last longer then
  authority_keys:
    type: list
    default: []
    description: Private keys of authorities on this machine, where no host has them
  except:
    type: list
    default: []
    description: Files on the hosts that stay as they are
  allow:
    type: list
    default: []
    description: Codes of pre-flight problems to accept, as printed by the run that they block

steps:
  - name: Run pre-flight checks on every node
    preflight:
      allow: ${{ inputs.allow }}

  - name: Renew the certificates
    id: certificates
    renew-certificates:
      days: ${{ inputs.days }}
      within_days: ${{ inputs.within_days }}
      authority_keys: ${{ inputs.authority_keys }}
      except: ${{ inputs.except }}

  - name: Restart the members
    hosts: etcd
    when: steps.certificates.renewed && !steps.certificates.outage
    restart-etcd:

  # Every host has its new files. One broken member must not bring the expired ones back to all.
  - name: Commit
    when: steps.certificates.outage
    commit:

  # Members read their certificates for each connection, so those that run find each other again. A kubelet would wait for up to
  # five minutes before it starts one that has ended again and again.
  - name: Restart the kubelets
    when: steps.certificates.outage
    restart-kubelet:

  - name: Verify the members
    hosts: etcd
    when: steps.certificates.outage
    verify:

  - name: Restart the API servers
    hosts: kube_control_plane
    when: steps.certificates.renewed
    restart-apiserver:
