# The shipped runbooks by situation, as `runbook list` prints them. Each line says when to use a runbook, in at most 54 characters.
# The description and the examples of a runbook are in the comment at the top of its file, which `runbook show` prints.
Data or quorum is lost:
  restore: The data is lost or wrong, and you have a snapshot.
  restore-lost-quorum: Quorum is lost, but a member still has its data.
  salvage: Quorum is lost, and you only want to save the data.
  replay: You want a snapshot of an earlier point in time.
  restore-pki: Reinstalled hosts lack their certificates and keys.
  restore-elsewhere: All hosts are lost, and you have an off-site backup.
  install-etcdutl: A restore is rejected because a host lacks etcdutl.
One member is broken:
  rejoin: A member's data is lost, corrupt or obsolete.
  replace-member: The member's host is permanently lost.
Backups:
  backup: You need a snapshot in a local file.
  backup-offsite: You need an encrypted backup that includes host files.
  continuous-backup: You want to be able to undo any change of a week.
  drill: You want to test that a snapshot can be restored.
Maintenance:
  make-room: Writes fail with "database space exceeded".
  maintain: The database needs compaction or defragmentation.
  renew-certificates: Certificates have expired or will expire soon.
  rotate-encryption-key: The key that encrypts Secrets must be replaced.
Membership changes:
  add-member: The cluster needs an additional member.
  remove-member: A member is no longer needed, or its host is lost.
  move-control-plane: A kubeadm control plane node must move to a new host.
Upgrades:
  upgrade-etcd: etcd needs a newer version.
  downgrade-etcd: A healthy cluster needs an earlier etcd version.
  restore-before-upgrade: An upgrade has broken the cluster.
