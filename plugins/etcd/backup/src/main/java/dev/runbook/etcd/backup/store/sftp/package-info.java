/**
 * A backup store in a directory on another host, accessed over SFTP.
 *
 * <p>The caller supplies the SSH connection, so that the same known hosts and keys are used as for inventory hosts.
 */
@NullMarked
package dev.runbook.etcd.backup.store.sftp;

import org.jspecify.annotations.NullMarked;
